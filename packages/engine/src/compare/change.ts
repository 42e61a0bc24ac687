/**
 * What a change of a cluster is, how much it matters, and how it is put into words. Every list of changes uses these.
 * @packageDocumentation
 */

import { counted, list } from '@restate-preflight/core'
import { namedPropertyText, type Property } from '@restate-preflight/core/host'
import type { RegistrationReport } from '../report/overview/services.ts'
import type { AuditChange } from '../report/report.ts'

/** The kinds of changes, the most important first. Restate makes `routine` ones on its own, such as new log segments and leader epochs. */
const changeKinds = [
  'finding',
  'cluster',
  'release',
  'version',
  'node',
  'restart',
  'metadata',
  'tool',
  'routine',
] as const

/** What a change is about, in the user's terms. */
export type ChangeKind = (typeof changeKinds)[number]

/** What a difference is about. `setting` is one of the run, and `service` also stands for deployments and handlers. */
export type DifferenceArea =
  'setting' | 'cluster' | 'node' | 'partition' | 'log' | 'metadata-key' | 'service' | 'finding'

/** One event between two states of a cluster. */
export interface Change {
  readonly kind: ChangeKind
  readonly area: DifferenceArea
  readonly id: string
  /** The name of `id` for people: `n1 (N1)`, `partition 3`, a deployment or a service. */
  readonly subject: string
  readonly what: string
  readonly before: string | null
  readonly after: string | null
  /** The metadata key that holds the value; missing if a report shows it. */
  readonly key?: string
  /** Only for a finding: what has become of it. */
  readonly outcome?: AuditChange['kind']
}

/** The changed ones among the properties of a subject. */
export const listChanges = (
  about: Omit<Change, 'what' | 'before' | 'after'>,
  properties: readonly Property[],
): readonly Change[] =>
  properties.flatMap(([what, before, after]) => (before === after ? [] : { ...about, what, before, after }))

/** A change in one line: `n1 (N1) restarted`, `Cart: idempotency retention 1d → 3d`. */
export const describeChange = ({
  subject,
  what,
  before,
  after,
}: Pick<Change, 'subject' | 'what' | 'before' | 'after'>): string => {
  if (what === 'release' && after !== null)
    return `${after} ${after.includes(' and ') ? 'were' : 'was'} registered (${subject})`
  if (what === 'node') return `${subject} ${after === null ? 'left' : 'joined'} the cluster`
  if (what === 'Restate') return `${subject} changed from version ${before} to ${after}`
  const starts = what === 'generation' ? Number(after) - Number(before) : 0
  if (starts > 0) return `${subject} restarted${starts > 1 ? ` ${starts} times` : ''}`
  return namedPropertyText(subject, [what, before, after])
}

/** The change that a registration is. */
export const toRelease = ({
  deployment,
  count,
  services,
}: Omit<RegistrationReport, 'registeredAt'>): Change => {
  const named = services
    .slice(0, maxServices)
    .map(({ name, revision }) => (revision === null ? name : `revision ${revision} of ${name}`))
  const rest = count > named.length ? [counted(count - named.length, 'more service')] : []
  const after = count === 0 ? 'a deployment' : list([...named, ...rest])
  return {
    kind: 'release',
    area: 'service',
    id: deployment,
    subject: deployment,
    what: 'release',
    before: null,
    after,
  }
}

const maxServices = 3

/** The changes that are listed, the most important first. */
export const rankChanges = (changes: readonly Change[]): readonly Change[] =>
  changes
    .filter(({ kind }) => kind !== 'routine')
    .toSorted((a, b) => changeKinds.indexOf(a.kind) - changeKinds.indexOf(b.kind))

/** The number of routine changes. The new version of a key only repeats them. */
export const countRoutine = (changes: readonly Change[]): number =>
  changes.filter(({ kind, area }) => kind === 'routine' && area !== 'metadata-key').length

/** A line of a list of changes. */
export interface ChangeLine {
  readonly kind: ChangeKind
  readonly outcome: AuditChange['kind']
  readonly text: string
}

/** The lines for people. The same restart or upgrade of several nodes is one line. */
export const toLines = (changes: readonly Change[]): readonly ChangeLine[] => {
  const groups = Map.groupBy(changes, (change, index) =>
    change.kind === 'restart' || change.kind === 'version'
      ? describeChange({ ...change, subject: '' })
      : index,
  )
  return [...groups.values()].flatMap(([first, ...others]) => {
    if (first === undefined) return []
    const { kind, outcome = 'changed' } = first
    const subject = list([first, ...others].map((one) => one.subject))
    return { kind, outcome, text: kind === 'finding' ? subject : describeChange({ ...first, subject }) }
  })
}
