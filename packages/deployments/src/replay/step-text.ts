import { list } from '@restate-preflight/core'
import type { JournalStep, ReplayAnswer, StepKind } from '@restate-preflight/core/host'

/** `step 2 was a sleep, and is now the run "scan"`. */
export const changedStepText = (
  recorded: JournalStep,
  { index, now: replayed, fields }: Extract<ReplayAnswer, { readonly kind: 'differs' }>,
): string => {
  const was = `step ${index} was ${stepText(recorded)}`
  if (replayed.kind === 'output') return `${was}, and now the handler returns or fails before it`
  // Only the journal has the target of a call.
  const replayedName = hasTarget(replayed) ? null : replayed.name
  const isRenamed = !hasTarget(replayed) && replayedName !== recorded.name
  if (replayed.kind !== recorded.kind || isRenamed)
    return `${was}, and is now ${stepText({ ...replayed, name: replayedName })}`
  const parts = new Set(fields.map((field) => fieldNames[field] ?? field.replaceAll('_', ' ')))
  const difference = parts.size === 0 ? 'differs' : `differs in its ${list([...parts])}`
  return `step ${index}, ${stepText(recorded)}, now ${difference}`
}

/** `a sleep`, `a call to Cart/add` or `the run "scan"`. */
export const stepText = (step: JournalStep): string => {
  const { kind, name } = step
  if (name === null) return kindNames[kind]
  const short = name.length > maxNameLength ? `${name.slice(0, maxNameLength)}…` : name
  if (hasTarget(step)) return `${kindNames[kind]} to ${short}`
  const noun = kind === 'run' ? 'run' : kindNames[kind].replace(/^(?:an?|the) /, '')
  return `the ${noun} "${short}"`
}

const maxNameLength = 80

const hasTarget = ({ kind }: JournalStep): boolean => kind === 'call' || kind === 'send'

const kindNames: Readonly<Record<StepKind, string>> = {
  input: 'the input',
  output: 'the output',
  'get-state': 'a state read',
  'get-state-keys': 'a read of the state keys',
  'set-state': 'a state write',
  'clear-state': 'a removal of a state key',
  'clear-all-state': 'a removal of all state',
  'get-promise': 'a wait for a promise',
  'peek-promise': 'a peek at a promise',
  'complete-promise': 'a completion of a promise',
  sleep: 'a sleep',
  call: 'a call',
  send: 'a one-way call',
  signal: 'a signal or cancellation',
  run: 'a run without a name',
  attach: 'an attachment to a call',
  'get-output': 'a read of the output of a call',
  'complete-awakeable': 'a completion of an awakeable',
}

const fieldNames: Readonly<Record<string, string>> = {
  service_name: 'target',
  handler_name: 'target',
  target_invocation_id: 'target',
  awakeable_id: 'target',
  signal_id: 'signal',
  parameter: 'input',
  result: 'value',
  completion: 'value',
}
