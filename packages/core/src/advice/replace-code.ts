/**
 * The advice of `check` and `verify` for a release that does not work.
 * @packageDocumentation
 */

import type { ActionText } from '../steps/action.ts'
import { type Command, restate } from '../steps/command.ts'
import { operatorResourceOf } from '../error/operator.ts'
import { noteOnChangedSteps } from '../calls/other-code.ts'
import { addressArgument } from './whole-address.ts'

/** What is known about a release that does not work. */
export interface BrokenRelease {
  readonly address: string
  /** Whether the code before it did better. */
  readonly hasWorked: boolean
  /** Whether the address has also served that code; undefined if this is not known. */
  readonly isFixed?: boolean
  /** The deployment of that code, for example `revision 7`. */
  readonly previous?: string
}

/** How to make new calls reach code that works. Without `--force`, Restate ignores the registration of an address that it knows, also one by the operator. */
export const stepToReplaceCode = ({ address, hasWorked, isFixed, previous }: BrokenRelease): ActionText => {
  const begin = hasWorked ? 'To roll back,' : 'Fix the cause. If it is in the code,'
  const resource = operatorResourceOf({ address })?.name
  if (resource !== undefined) {
    const change = hasWorked
      ? `revert the RestateDeployment ${resource}, and change an annotation of its pods`
      : `update the RestateDeployment ${resource}`
    return `${begin} ${change}. The operator then registers that code at a new address.`
  }
  const code = hasWorked ? 'the previous code' : 'the fix'
  if (isFixed === true)
    return {
      text: `${whenToStayAt(address, hasWorked)} Unless it registers itself, register it, and add any other flags that it needs:`,
      command: registerAgain(addressArgument(address)),
    }
  const named = hasWorked && previous !== undefined ? `the code of ${previous}` : code
  const elsewhere = `${begin} run ${named} at a new address, and register it`
  return isFixed === false
    ? { text: `${elsewhere}:`, command: restate('deployments', 'register', '--yes', '<URL>') }
    : `${elsewhere}. ${whenToStayAt('its fixed address', hasWorked)}`
}

/** The condition for replacing the code at an address, on which its open calls then continue. */
export const whenToStayAt = (address: string, hasWorked: boolean): string =>
  `${noteOnChangedSteps} If ${hasWorked ? 'the previous code' : 'the fix'} has the same steps, you can deploy it at ${address}.`

/** The command that makes an address the latest deployment of its services, also if Restate knows it. Its ID and its open calls stay. */
export const registerAgain = (...args: readonly string[]): Command =>
  restate('deployments', 'register', '--yes', '--force', ...args)
