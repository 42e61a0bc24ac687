/**
 * Advice that needs the address of a deployment, of which reports may hide a part.
 * @packageDocumentation
 */

import type { Deployment } from '../model/index.ts'
import { isMasked } from '../secrets/mask-text.ts'
import type { ActionDraft } from '../steps/action.ts'
import { type Command, restate } from '../steps/command.ts'
import { sqlText } from '../calls/selection.ts'

/** An address as the argument of a command. */
export const addressArgument = (address: string): string => (isMasked(address) ? '<URL>' : address)

/** The step that must come before a command with `addressArgument`, if any. */
export const stepsToFindAddress = ({
  id,
  address,
}: Pick<Deployment, 'id' | 'address'>): readonly ActionDraft[] =>
  isMasked(address)
    ? [
        {
          text: `The address of ${id} may contain a secret. Read it from Restate, and use it for <URL>:`,
          command: addressQuery(id),
        },
      ]
    : []

/** The command that prints `{"endpoint":"ADDRESS"}`, or nothing if the deployment was removed. */
export const addressQuery = (id: string): Command =>
  restate('-y', 'sql', '--jsonl', `SELECT endpoint FROM sys_deployment WHERE id = ${sqlText(id)}`)
