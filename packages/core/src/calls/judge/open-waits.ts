import type { CallGroup } from '../../model/index.ts'
import { thresholds } from './thresholds.ts'

/** The open calls that wait for anything, and those of them that wait for a promise or signal. */
export type OpenWaits = Readonly<Record<'all' | 'signals', ReadonlySet<CallGroup>>>

/** Not every server and SDK reports a wait. A read locates only some groups, so the others count as the same if all of those agree. */
export const findOpenWaits = (groups: readonly CallGroup[]): OpenWaits => {
  const [all, signals] = [new Set<CallGroup>(), new Set<CallGroup>()]
  for (const state of ['waiting', 'running']) {
    const own = groups.filter((group) => group.state === state && group.error === undefined)
    const kinds = own.flatMap(({ position }) => position?.kind ?? [])
    const areSignals = kinds.length === 0 ? state === 'waiting' : kinds.every((kind) => kind === 'signal')
    for (const group of own) {
      const isLikeOthers = areSignals && (state === 'waiting' || group.seconds >= thresholds.freshSeconds)
      if (group.position === undefined ? isLikeOthers : group.position.kind === 'signal') signals.add(group)
      if (state === 'waiting' || signals.has(group)) all.add(group)
    }
  }
  return { all, signals }
}

/** Whether Restate or the journal shows that these calls wait. */
export const isWaiting = ({ state, position }: CallGroup): boolean =>
  state === 'waiting' || position?.kind === 'signal'

/** Whether these calls all wait for one promise, and the earlier calls only for others. A name with an ID in it differs from call to call. */
export const hasNewName = (own: readonly CallGroup[], earlier: readonly CallGroup[]): boolean => {
  const [names, earlierNames] = [listNames(own), listNames(earlier)]
  return (
    names.length >= thresholds.outageCalls &&
    earlierNames.length > 0 &&
    names.every((name) => name === names[0] && !earlierNames.includes(name))
  )
}

const listNames = (groups: readonly CallGroup[]): readonly string[] =>
  groups.flatMap(({ position }) => (position?.kind === 'signal' ? (position.name ?? '') : []))
