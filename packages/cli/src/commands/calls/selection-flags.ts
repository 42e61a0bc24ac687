import * as Flags from '@oclif/core/flags'
import { list, PreflightError } from '@restate-preflight/core'
import { type CallQuery, invokedStatuses } from '@restate-preflight/core/helpers'
import type { CallPlace } from '@restate-preflight/core/host'
import type { InvocationStatus } from '@restate-preflight/core/model'
import { countInFlag, durationOf } from '../../flags/flag-values.ts'
import { repeatable } from '../../flags/flags.ts'
import { parseSince } from '../../flags/since.ts'

const statuses: readonly InvocationStatus[] = [
  'scheduled',
  'pending',
  ...invokedStatuses,
  'suspended',
  'paused',
]

const helpGroup = 'SELECTION'

/** The flags that select the calls for `--ids`. `selectionArguments` of `core` writes them. */
export const selectionFlags = {
  failing: Flags.boolean({ description: 'only calls that are retried, or paused after an error', helpGroup }),
  'or-paused': Flags.boolean({
    description: 'with --failing: also calls that an operator has paused',
    helpGroup,
  }),
  code: Flags.string({
    ...repeatable,
    description: 'with --failing: only these error codes of Restate, or none',
    helpValue: 'RT0007',
    helpGroup,
  }),
  deployment: Flags.string({
    ...repeatable,
    description: 'only calls that are pinned to these deployments; none for calls without a pin',
    helpValue: 'ID|URL',
    helpGroup,
  }),
  status: Flags.string({
    ...repeatable,
    description: `only calls with these statuses: ${statuses.join(', ')}; invoked stands for ${list(invokedStatuses)}`,
    helpValue: 'STATUS',
    helpGroup,
  }),
  hanging: Flags.boolean({
    description: 'only running calls that wait for no timer, signal or call; use it with --idle',
    helpGroup,
  }),
  'not-waiting': Flags.boolean({
    description: 'only calls whose SDK has reported no wait, not even for a step',
    helpGroup,
  }),
  deadlocked: Flags.boolean({
    description: 'only calls that lock a key, and wait for a call that needs it',
    helpGroup,
  }),
  future: Flags.boolean({
    description: 'only calls whose time of creation has not come yet, because a clock was ahead',
    helpGroup,
  }),
  movable: Flags.boolean({
    description: 'only calls whose handler and service protocol the latest deployment has',
    helpGroup,
  }),
  'without-steps': Flags.boolean({
    description: 'only calls whose journals have nothing but their input and reads of state',
    helpGroup,
  }),
  'max-protocol': Flags.string({
    description: 'only calls that are pinned to this service protocol, or to an older one',
    helpValue: 'N',
    helpGroup,
  }),
  idle: Flags.string({
    description: 'only calls without progress for this long',
    helpValue: 'DURATION',
    helpGroup,
  }),
  'idle-since': Flags.string({
    description: 'only calls without progress since this time; a suspension after --before is no progress',
    helpValue: 'TIME',
    helpGroup,
  }),
  before: Flags.string({
    description: 'only calls that had arrived by this time, or with --failing, had begun to fail',
    helpValue: 'TIME|DURATION',
    helpGroup,
  }),
  after: Flags.string({
    description: 'only calls that arrived after this time, or with --failing, began to fail',
    helpValue: 'TIME|DURATION',
    helpGroup,
  }),
}

type SelectionFlags = Partial<
  Readonly<
    Record<
      | 'failing'
      | 'or-paused'
      | 'hanging'
      | 'not-waiting'
      | 'deadlocked'
      | 'future'
      | 'movable'
      | 'without-steps',
      boolean
    > &
      Record<'code' | 'deployment' | 'status', readonly string[] | undefined> &
      Record<'max-protocol' | 'idle' | 'idle-since' | 'before' | 'after', string | undefined>
  >
>

/**
 * The calls that the arguments and flags select.
 * @throws PreflightError RP1007
 */
export const parseSelection = (names: readonly string[], flags: SelectionFlags): CallQuery => {
  const { failing = false, hanging = false, before, after, 'idle-since': idleSince } = flags
  if (!failing && (flags.code !== undefined || flags['or-paused'] === true))
    throw invalid(`--${flags.code === undefined ? 'or-paused' : 'code'} needs --failing.`)
  const pins = valuesIn('deployment', flags.deployment)?.map(orNone)
  const wanted = valuesIn('status', flags.status)?.flatMap(statusesIn) ?? (hanging ? ['running'] : undefined)
  const codes = valuesIn('code', flags.code)?.map(codeIn)
  const idleMs = durationOf('idle', flags.idle, '30s')
  const maxProtocol = countInFlag('max-protocol', flags['max-protocol'])
  return {
    places: (names.length === 0 ? [{}] : names.map(placeIn)).flatMap((place: CallPlace) =>
      pins === undefined || 'deployment' in place
        ? place
        : pins.map((deployment) => ({ ...place, deployment })),
    ),
    ...(wanted && { statuses: wanted }),
    ...(failing && { failing, withError: flags['or-paused'] !== true }),
    ...(codes && { codes }),
    ...((hanging || flags['not-waiting'] === true) && {
      withoutWaiting: true,
      withEndedWaits: flags['not-waiting'] !== true,
    }),
    ...(flags.deadlocked === true && { deadlocked: true }),
    ...(flags.future === true && { fromFuture: true }),
    ...(flags.movable === true && { movable: true }),
    ...(flags['without-steps'] === true && { withoutSteps: true }),
    ...(maxProtocol !== undefined && { maxProtocol }),
    ...(idleMs !== undefined && { idleSeconds: idleMs / 1_000 }),
    // Advice has times of the server, whose clock may be ahead.
    ...(idleSince !== undefined && { idleSince: parseSince(idleSince, Date.now(), 'idle-since', Infinity) }),
    ...(before !== undefined && { asOf: parseSince(before, Date.now(), 'before', Infinity) }),
    ...(after !== undefined && { after: parseSince(after, Date.now(), 'after', Infinity) }),
  }
}

const invalid = (message: string): PreflightError => new PreflightError('RP1007', message)

const orNone = (word: string): string | null => (word.toLowerCase() === 'none' ? null : word)

/** An empty value, as from a variable that is not set, must not select more calls. */
const valuesIn = (flag: string, given: readonly string[] | undefined): readonly string[] | undefined => {
  const values = given?.flatMap((text) => text.split(',')).map((text) => text.trim())
  if (values?.includes('') === true) throw invalid(`Empty value for --${flag}.`)
  return values
}

const placeIn = (text: string): CallPlace => {
  if (/^inv_[\da-z]{30,}$/i.test(text.trim())) return { call: text.trim() }
  const [, service, handler = '*', pin] = /^\/?([^/@]+)(?:\/([^/@]+))?(?:@(\w+))?$/.exec(text.trim()) ?? []
  if (service === undefined)
    throw invalid(
      text.includes('://')
        ? 'Expected a service or a handler, but got a URL. Pass it to --admin-url or --deployment.'
        : `Invalid name: "${text}". Use a service such as Cart, or a handler such as Cart/add, without a key.`,
    )
  return {
    ...(service !== '*' && { service }),
    ...(handler !== '*' && { handler }),
    ...(pin !== undefined && { deployment: orNone(pin) }),
  }
}

const statusesIn = (text: string): readonly InvocationStatus[] => {
  const word = text.toLowerCase()
  const meant = word === 'invoked' ? invokedStatuses : statuses.filter((status) => status === word)
  if (meant.length > 0) return meant
  throw invalid(`Invalid value for --status: "${text}". Use ${statuses.join(', ')} or invoked.`)
}

const codeIn = (text: string): string | null => {
  if (/^(?:RT\d{4}|none)$/i.test(text)) return orNone(text.toUpperCase())
  throw invalid(`Invalid value for --code: "${text}". Use a code of Restate such as RT0007, or none.`)
}
