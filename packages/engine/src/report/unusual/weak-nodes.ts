import { preflight } from '@restate-preflight/core'
import { describeStoreWeakness } from '@restate-preflight/core/host'
import type { Clue, ClueSearch } from './clue.ts'

const delays: ReadonlySet<string> = new Set(['slow', 'all-stuck', 'many-stuck', 'new-delay'])

/** Weak nodes delay the calls of any code. */
export const weakNodes = ({ finding, snapshot }: ClueSearch): readonly Clue[] => {
  const weakness = delays.has(finding.message) ? describeStoreWeakness(snapshot) : null
  if (weakness === null) return []
  const step = {
    text: 'Before you change the code, examine the nodes:',
    command: preflight('status', '--metadata'),
  }
  return [{ details: `The nodes may be the cause: ${weakness}.`, steps: [step] }]
}
