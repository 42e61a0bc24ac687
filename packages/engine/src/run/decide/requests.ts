/**
 * What each read of a run asks for. These functions only save RPCs and time: the rules do not depend on them.
 * @packageDocumentation
 */

import { type FactDefinition, facts, type Snapshot, valueOf, valuesOf } from '@restate-preflight/core'
import { neededFacts, originOf, wellKnownKeys } from '@restate-preflight/core/host'
import { listFactsToRecheck } from '../confirm/derived-facts.ts'
import type { ReadRequest } from '../../drive/timeline.ts'
import type { FoundDraft } from '../../judge/judge.ts'
import { silentNodes } from '../sightings.ts'
import { everyRunReads } from '../../source.ts'

type Needs = readonly FactDefinition<unknown>[]

/** All facts, from all nodes except `silent`. */
export const fullRequest = (needs: Needs, silent: ReadonlySet<string> = new Set()): ReadRequest => ({
  needs: new Set(needs.map(({ id }) => id)),
  silent,
})

/** While a cluster settles, costly facts and the nodes that did not answer are left out. */
export const pollRequest = (needs: Needs, before: Snapshot): ReadRequest =>
  fullRequest(
    needs.filter(({ costly }) => costly !== true),
    silentNodes(before),
  )

/** A re-check reads only what its findings depend on. */
export const recheckRequest = (first: Snapshot, due: readonly FoundDraft[], afterMs: number): ReadRequest => {
  const withoutEpochs = !due.some(restsOnEpochs)
  const checks = new Set(due.map(({ planned }) => planned.check))
  const compared = listFactsToRecheck(first).flatMap(({ id }) => originOf(id).compares ?? [])
  const used = neededFacts([...checks])
  const counters = restsOnKafkaCounters(first, used) ? [facts.metrics] : []
  const calls = due.some(explainsHandler) ? [facts.outcomes] : []
  const needs = [...everyRunReads, ...used, ...compared, ...counters, ...calls].filter(
    ({ id }) => !withoutEpochs || id !== facts.epoch.id,
  )
  return { ...fullRequest(needs, silentNodes(first, afterMs)), withoutEpochs, recheckAfterMs: afterMs }
}

/** Only the nodes, with what the undecided facts compare. However late it is, it cannot show that something is stuck. */
export const briefRequest = (first: Snapshot): ReadRequest => {
  const request = recheckRequest(first, [], 0)
  return { ...request, needs: request.needs.difference(new Set([facts.probes.id])), isBrief: true }
}

/** A check can take the outage of a handler from the lifecycle, without declaring the facts that show it. */
const explainsHandler = ({ draft: { causes = [] } }: FoundDraft): boolean =>
  causes.some(({ kind }) => kind === 'handler')

/** The comparison with the earlier run counts Kafka events if a read has the metrics. Without them, a re-check would see no events. */
const restsOnKafkaCounters = (first: Snapshot, used: Needs): boolean =>
  used.some(({ id }) => id === facts.subscriptions.id) &&
  valuesOf(first, facts.metrics).size > 0 &&
  (valueOf(first, facts.earlierSnapshot)?.subscriptions ?? []).some(({ events }) => events > 0)

/** Whether a finding depends on partition epochs. They are the most expensive part of a re-check. */
const restsOnEpochs = ({ planned: { check }, draft: { evidence } }: FoundDraft): boolean =>
  neededFacts([check]).some(({ id }) => id === facts.epoch.id) ||
  evidence.length === 0 ||
  evidence.some(({ fact, subject }) => fact === facts.stored.id && !clusterKeys.has(subject))

const clusterKeys: ReadonlySet<string> = new Set(wellKnownKeys)
