import { facts, PreflightError, type Snapshot, valueOf } from '@restate-preflight/core'
import { factOf } from '@restate-preflight/core/host'
import type { Deployment, Instant } from '@restate-preflight/core/model'
import {
  type Decide,
  deploymentsMatching,
  done,
  everyRunReads,
  findDeployment,
  fullRequest,
  repeatUntil,
  shortList,
} from '@restate-preflight/engine/parts'
import { type AwaitedRollout, awaitedRollout } from './awaited-rollout.ts'
import { type ReleaseResult, unreadResult, unregisteredResult } from './judge-release.ts'
import { buildRelease, type ServiceRelease } from './release.ts'

/** Which release to verify. */
export interface ReleaseQuestion {
  /** An ID, the beginning of one, an address without secrets, or the name of a service; null for the newest deployment. */
  readonly deployment: string | null
  /** When the rollout began. Default: at the registration. */
  readonly since?: Instant | undefined
  /** How long to wait for a registration after `since`, or else after the first read. Default: any registration will do. */
  readonly waitMs?: number | undefined
}

/** Why the run goes on, as a clause after "because", and the milliseconds that are left. */
export interface VerifyProgress {
  readonly because: string
  readonly leftMs: number
  /** A warning that the run will probably end for lack of calls. */
  readonly hint?: string | undefined
}

interface Search {
  readonly first: Snapshot
  /** The first read that shows the deployments, or else the last one. */
  readonly initial: Snapshot
  readonly last: Snapshot
  /** The release, or the result of a run that ends without one. */
  readonly found: ServiceRelease | ReleaseResult
}

const request = {
  ...fullRequest([...everyRunReads, facts.adminApi, facts.deployments, facts.services]),
  calls: 'none',
} as const

/** Reads the deployments until they include the release. Without a wait, the decision throws RP1052 if they do not. */
export const findingRelease = (
  question: ReleaseQuestion,
  startedMs: number,
): Decide<Search, VerifyProgress> =>
  repeatUntil<Search, VerifyProgress>({
    attempt:
      (previous) =>
      ({ reads: [read] }) => {
        if (read === undefined) return { kind: 'read', request }
        if (previous !== undefined && read.isCutShort) return done(previous.result)
        const { snapshot } = read
        const { first = snapshot, initial: earlier = snapshot } = previous?.result ?? {}
        const initial = valueOf(earlier, facts.deployments) === undefined ? snapshot : earlier
        return done({ first, initial, last: snapshot, found: searchRelease(snapshot, initial, question) })
      },
    isDone: (search) => 'deployment' in search.found || isRefused(search, question),
    untilMs: startedMs + (question.waitMs ?? 0),
    progressOf: ({ found }, { leftMs }) => ({ because: 'because' in found ? whyWaiting(found) : '', leftMs }),
  })

const searchRelease = (snapshot: Snapshot, initial: Snapshot, question: ReleaseQuestion): Search['found'] => {
  const { deployment: word, since, waitMs } = question
  const registry = factOf(snapshot, facts.deployments)
  if (registry.status === 'unavailable') {
    const unread = unreadResult('the deployments', registry.error)
    return { ...unread, notes: [...unread.notes, 'If it was registered, the release is live.'] }
  }
  const all = registry.value
  const deployment = findNamedDeployment(all, word)
  if (waitMs === undefined) {
    if (deployment === undefined) throw notFound(all, word)
    return buildRelease(all, deployment, since)
  }
  const isNew = ({ id, createdAt }: Deployment): boolean =>
    since === undefined
      ? valueOf(initial, facts.deployments)?.some((one) => one.id === id && one.createdAt === createdAt) !==
        true
      : Date.parse(createdAt) >= Date.parse(since)
  return deployment !== undefined && isNew(deployment)
    ? buildRelease(all, deployment, since)
    : unregisteredResult(word, since, rolloutIn(snapshot, word))
}

const rolloutIn = (snapshot: Snapshot, word: string | null): AwaitedRollout =>
  awaitedRollout(
    snapshot,
    findNamedDeployment(valueOf(snapshot, facts.deployments) ?? [], word),
    word !== null,
  )

/** A refusal from before this rollout does not end the wait, because the rollout may correct it. */
const isRefused = ({ initial, last }: Search, { deployment: word, since }: ReleaseQuestion): boolean => {
  const { refusedSince } = rolloutIn(last, word)
  if (refusedSince === undefined) return false
  if (since !== undefined && Date.parse(refusedSince) >= Date.parse(since)) return true
  const wasRead = valueOf(initial, facts.pods)?.operator?.unread.length === 0
  return wasRead && rolloutIn(initial, word).refusedSince === undefined
}

/** The notes of a missing registration quote the operator. */
const whyWaiting = ({ rule, because, notes }: ReleaseResult): string =>
  rule === 'not-registered' ? [`${because}.`, ...notes].join(' ').replace(/\.$/, '') : because

/** `all` is sorted by age. A word that is both a host and a service means the host. */
export const findNamedDeployment = (
  all: readonly Deployment[],
  word: string | null,
): Deployment | undefined =>
  word !== null && deploymentsMatching(all, word).length > 0
    ? findDeployment(all, word)
    : all.findLast(({ services }) => word === null || services.includes(word))

const notFound = (all: readonly Deployment[], word: string | null): PreflightError => {
  if (word === null) return new PreflightError('RP1052', 'No deployment is registered.')
  const names = shortList([...new Set(all.flatMap(({ services }) => services))])
  return new PreflightError('RP1052', `No deployment matches "${word}".`, {
    target: word,
    fix: `Name a registered deployment or service${names === '' ? '' : ` (${names})`}. To wait for a registration, add --wait 5m.`,
  })
}
