import { handlerKey } from '../calls/handler-key.ts'
import { mostlyHang } from '../calls/judge/delays.ts'
import { describeCalls, awaitedBy, mainPosition } from '../calls/judge/describe.ts'
import type { HandlerVerdict } from '../calls/judge/handler-verdicts.ts'
import { nameHangs, selectHangs } from '../calls/judge/hangs.ts'
import { defaultOutageLimit } from '../calls/judge/limits.ts'
import { countOf, isOpen, quantileSeconds } from '../calls/judge/series.ts'
import { thresholds } from '../calls/judge/thresholds.ts'
import type { Trouble } from '../calls/judge/troubles.ts'
import { verdictsIn } from '../calls/judge/verdicts-in.ts'
import { roundedSeconds } from '../calls/rounded-seconds.ts'
import { leadersOf } from '../cluster/leaders.ts'
import { facts } from '../facts/facts.ts'
import type { CallGroup, FailingCalls } from '../model/index.ts'
import { nodeKey, type Snapshot, valueOf, valuesOf } from '../snapshot/snapshot.ts'
import type { HandlerDoubt, HandlerOutage } from '../model/outage.ts'

/** The handlers whose calls fail, stand still or are slow. Those that have lasted come first, causes before effects, and then the largest. */
export const handlerOutages = (snapshot: Snapshot): readonly HandlerOutage[] =>
  verdictsIn(snapshot)
    .flatMap((verdict) => {
      const { trouble, limits } = verdict
      if (trouble === undefined || !isCurrent(trouble.groups)) return []
      // A longer limit declares that shorter failures are normal, so they are not waited for.
      const isAwaited = limits.seconds <= defaultOutageLimit.seconds
      return trouble.hasLasted || isAwaited ? outageOf(verdict, trouble, snapshot) : []
    })
    .sort(
      (a, b) =>
        Number(b.hasLasted) - Number(a.hasLasted) ||
        Number('awaited' in a) - Number('awaited' in b) ||
        b.calls - a.calls,
    )

/** The handlers without an outage that are not known to work, and what earlier faults have left behind. */
export const handlerDoubts = (snapshot: Snapshot): readonly HandlerDoubt[] =>
  verdictsIn(snapshot).flatMap((verdict): readonly HandlerDoubt[] => {
    const { service, handler, trouble, doubt } = verdict
    const about = (because: HandlerDoubt['because'], groups: readonly CallGroup[]): HandlerDoubt => ({
      service,
      handler,
      because,
      calls: countOf(groups),
      example: exampleIn(groups),
      seen: describeCalls(groups, verdict, snapshot),
      seconds: Math.max(...groups.map(({ changed }) => changed[0])),
      position: mainPosition(groups),
      state: groups[0]?.state ?? 'failed',
    })
    const loops = stoppedLoopsOf(verdict, snapshot)
    const hanging = unreportedHangs(verdict)
    const hangs =
      hanging.length === 0
        ? []
        : [
            {
              ...about(nameHangs(hanging, verdict), selectHangs(hanging, verdict)?.groups ?? hanging),
              ...hangingSince(hanging, verdict, snapshot),
            },
          ]
    const lasting = [...hangs, ...loops]
    if (trouble !== undefined || doubt === undefined || doubt.because === 'unsettled') return lasting
    const { because, groups } = doubt
    const isOfLoops = !groups.some(isOpen) && loops.some(({ calls }) => calls >= countOf(groups))
    return isCurrent(groups) && !isOfLoops ? [...lasting, about(because, groups)] : lasting
  })

/** An outage or another doubt about open calls also speaks for the hanging calls, except for those of earlier releases. */
const unreportedHangs = (verdict: HandlerVerdict): readonly CallGroup[] => {
  const { hanging, trouble, doubt } = verdict
  const reported = (trouble ?? (doubt?.because === 'unsettled' ? undefined : doubt))?.groups ?? []
  return reported.some(isOpen)
    ? hanging.filter((group) => nameHangs([group], verdict) === 'left-hanging')
    : hanging
}

const hangingSince = (
  hanging: readonly CallGroup[],
  verdict: HandlerVerdict,
  snapshot: Snapshot,
): Pick<HandlerOutage, 'hangingSince' | 'hangingCalls'> => {
  const [selected, { now, sample } = {}] = [selectHangs(hanging, verdict), valueOf(snapshot, facts.outcomes)]
  if (selected === undefined || now == null) return {}
  const since = new Date(Date.parse(now) - Math.round(selected.idleSeconds * 1_000))
  return { hangingSince: since.toISOString(), ...(sample === undefined && { hangingCalls: selected.calls }) }
}

/** A loop was ended on purpose if its code is expected, or if its handler was removed. */
const stoppedLoopsOf = (
  { service, handler, limits }: HandlerVerdict,
  snapshot: Snapshot,
): readonly HandlerDoubt[] => {
  const loops = (valueOf(snapshot, facts.outcomes)?.stoppedLoops ?? []).filter(
    (one) => one.service === service && one.handler === handler && !limits.codes.includes(one.status),
  )
  const [last] = loops.toSorted((a, b) => a.seconds - b.seconds)
  if (last === undefined || limits.isOff) return []
  const registered = valueOf(snapshot, facts.services)?.find(({ name }) => name === service)
  if (registered?.handlers.some(({ name }) => name === handler) !== true) return []
  const { example, reason: seen, seconds, objectKey } = last
  return [
    {
      service,
      handler,
      because: 'loop-stopped',
      calls: countOf(loops),
      example,
      seen,
      seconds,
      objectKey,
      state: 'failed',
    },
  ]
}

/** `all calls to Cart/add fail`. */
export const handlerProblem = (
  { because, share, isSlow }: Pick<HandlerOutage, 'because' | 'share' | 'isSlow'>,
  handlers: string,
): string =>
  `${share?.failed === share?.calls ? 'all' : 'many'} calls to ${handlers} ${because !== 'unmoved' ? 'fail' : isSlow === true ? 'are slow' : 'are stuck'}`

const exampleIn = (groups: readonly CallGroup[]): string =>
  (groups.find(isOpen) ?? groups.findLast(({ example }) => example !== undefined))?.example ?? ''

/** Without further calls, ended calls describe a handler for 15 min. A handler that is rarely called keeps them for two of its intervals. */
const isCurrent = (groups: readonly CallGroup[]): boolean => {
  const ages = groups.flatMap(({ changed }) => changed)
  const [first, last] = [Math.max(...ages), Math.min(...ages)]
  return (
    groups.some(isOpen) ||
    last <= Math.max(thresholds.recentSeconds, (2 * (first - last)) / Math.max(countOf(groups) - 1, 1))
  )
}

const outageOf = (verdict: HandlerVerdict, trouble: Trouble, snapshot: Snapshot): HandlerOutage => {
  const { service, handler, releaseSeconds } = verdict
  const { result, groups, calls, failed } = trouble
  const registered = valueOf(snapshot, facts.services)?.find(({ name }) => name === service)
  const failing = (valueOf(snapshot, facts.failingCalls) ?? []).filter(
    (own) =>
      handlerKey(own) === handlerKey(verdict) &&
      own.reason !== null &&
      own.failedOn === undefined &&
      [null, registered?.deployment].includes(own.deployment),
  )
  const isShared = registered?.handlers.find(({ name }) => name === handler)?.kind === 'shared'
  const waiting = failing.reduce((sum, { count, queued }) => sum + count + (isShared ? 0 : queued), 0)
  const retried = failed === calls ? 'retried' : 'partly-retried'
  const because = (
    { retried, failed: 'failed', refused: 'failed', stuck: 'unmoved', late: 'unmoved' } as const
  )[result]
  const awaited = [...new Set(awaitedBy(groups, snapshot).map((group) => group.service))]
  const how = { because, share: { calls, failed }, isSlow: result === 'late' && !mostlyHang(groups) }
  return {
    kind: 'handler',
    ...how,
    level: {
      result,
      share: Number((failed / calls).toPrecision(3)),
      ...(how.isSlow && {
        slowMs: Math.round(
          1_000 *
            quantileSeconds(
              groups.filter((group) => !isOpen(group)),
              0.5,
            ),
        ),
      }),
    },
    ...(awaited.length > 0 && { awaited }),
    isUnanswered:
      groups.some(({ state }) => state === 'running') &&
      groups.every(({ deployment }) => deployment === null),
    problem: handlerProblem(how, handlerKey(verdict)),
    nodes: because === 'partly-retried' ? onlyNodeOf(failing, snapshot) : [],
    partitions: [],
    service,
    handler,
    deployment: registered?.deployment ?? null,
    ...(trouble.rule === 'not-recovered' && { isOlderThanDeployment: true }),
    calls:
      because === 'failed' || how.isSlow
        ? failed
        : Math.max(result === 'retried' ? waiting : 0, failed, heldUpCalls(verdict, trouble, snapshot)),
    example: exampleIn(groups),
    seen: describeCalls(groups, verdict, snapshot),
    seconds: roundedSeconds(trouble.seconds * 1_000),
    position: mainPosition(groups),
    ...(because === 'unmoved' &&
      Number.isFinite(verdict.lateSeconds) && { lateSeconds: roundedSeconds(verdict.lateSeconds * 1_000) }),
    ...(because === 'unmoved' && hangingSince(verdict.hanging, verdict, snapshot)),
    hasLasted: trouble.hasLasted,
    release:
      trouble.beganWithRelease && registered !== undefined
        ? { revision: registered.revision, ageSeconds: releaseSeconds }
        : null,
  }
}

/** All open calls of the handler that are held up, also those that are too young or too old to be evidence. */
const heldUpCalls = (verdict: HandlerVerdict, { calls, failed }: Trouble, snapshot: Snapshot): number => {
  const isHeldUp = (group: CallGroup): boolean =>
    group.error !== undefined ||
    group.state === 'behind-failure' ||
    ['late', 'stuck', ...(failed === calls && group.state !== 'waiting' ? ['open'] : [])].includes(
      verdict.results.get(group) ?? 'open',
    )
  return Math.round(
    (valueOf(snapshot, facts.outcomes)?.groups ?? [])
      .filter((group) => isOpen(group) && handlerKey(group) === handlerKey(verdict) && isHeldUp(group))
      .reduce((sum, { count, weight = 1 }) => sum + count * weight, 0),
  )
}

/** With fewer keys, all failures can fall on one node by chance. */
const minKeys = 5

/** The node that runs all of the failing calls, if other nodes lead partitions too. */
const onlyNodeOf = (failing: readonly FailingCalls[], snapshot: Snapshot): readonly string[] => {
  const leaders = leadersOf(valuesOf(snapshot, facts.clusterState), valuesOf(snapshot, facts.epoch))
  const partitions = valueOf(snapshot, facts.partitionTable)?.partitions ?? []
  const keys = new Set(failing.flatMap(({ partitionKeys = [] }) => partitionKeys.map(BigInt)))
  if (leaders === null || keys.size < minKeys || new Set(leaders.values()).size < 2) return []
  const [node, ...others] = new Set(
    [...keys].map((key) =>
      leaders.get(partitions.find(({ start, end }) => BigInt(start) <= key && key <= BigInt(end))?.id ?? -1),
    ),
  )
  return node == null || others.length > 0 ? [] : [nodeKey(node)]
}
