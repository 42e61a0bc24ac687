import type { Report } from '@restate-preflight/engine'
import { docsOf } from '../finding-text.ts'
import { sarifMessage } from './message.ts'

/** A rule for each check that ran. Rules with findings include the documentation of the check. */
export const rulesOf = ({ checks }: Report, pages: ReadonlyMap<string, string> = new Map()) =>
  checks
    .filter(({ outcome }) => outcome !== 'skipped')
    .map(({ id, summary, plugin }) => {
      const page = pages.get(id)
      const more = `For details, run \`${docsOf(id)}\`.`
      return {
        id,
        name: id,
        shortDescription: sarifMessage(summary),
        fullDescription: sarifMessage(`Expected condition: ${summary}.`),
        help: { text: page ?? sarifMessage(`${summary}. ${more}`).text, markdown: page ?? more },
        properties: { tags: ['restate', plugin] },
      }
    })
