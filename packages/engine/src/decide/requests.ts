/**
 * What each read of a run asks for. These functions only save RPCs and time: the rules do not depend on them.
 * @packageDocumentation
 */

import { type FactDefinition, factOf, facts, type Snapshot } from '@restate-preflight/core'
import { neededFacts, wellKnownKeys } from '@restate-preflight/core/host'
import type { ReadRequest } from '../drive/timeline.ts'
import type { FoundDraft } from '../judge/judge.ts'
import { silentNodes } from '../settle/sightings.ts'
import { everyRunReads } from '../source.ts'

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
  const needs = [...everyRunReads, ...neededFacts([...checks]), ...toResolveLogLinks(first)].filter(
    ({ id }) => !withoutEpochs || id !== facts.epoch.id,
  )
  return { ...fullRequest(needs, silentNodes(first, afterMs)), withoutEpochs, recheckAfterMs: afterMs }
}

/** A second read of the tails shows whether a log server that lacks records is cut off. */
const toResolveLogLinks = (first: Snapshot): Needs => {
  const links = factOf(first, facts.brokenLogLinks)
  return links.status === 'unavailable' && links.error.code === 'RP6007'
    ? [facts.logletTails, facts.logs]
    : []
}

/** Whether a finding depends on partition epochs. They are the most expensive part of a re-check. */
const restsOnEpochs = ({ planned: { check }, draft: { evidence } }: FoundDraft): boolean =>
  neededFacts([check]).some(({ id }) => id === facts.epoch.id) ||
  evidence.length === 0 ||
  evidence.some(({ fact, subject }) => fact === facts.stored.id && !clusterKeys.has(subject))

const clusterKeys: ReadonlySet<string> = new Set(wellKnownKeys)
