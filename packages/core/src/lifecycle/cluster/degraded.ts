import { isLeaving } from '../../what-if/kept-out.ts'
import { preflight } from '../../steps/command.ts'
import { counted } from '../../words/words.ts'
import { type ActionDraft, type ActionText, draftOf } from '../../steps/action.ts'
import type { Outage } from '../../model/outage.ts'
import { outagesIn } from '../../outages/outages-in.ts'
import { factOfNode, nodeAt, type ClusterView } from '../cluster-view.ts'
import type { ClusterStateDefinition } from '../definition.ts'
import { nodeStateTable, wasNotAsked } from '../node-states.ts'
import type { NodeState } from '../../model/state.ts'
import { missingParts, silentAdmins, unknownLeaders, type SilentAdmin } from './bootstrap.ts'
import { errorCodes } from '../../error/catalogue.ts'

export const degraded: ClusterStateDefinition = {
  state: 'degraded',
  meaning: 'The cluster works, but a node, a log or a partition does not.',
  holds:
    'a node is not serving, the metadata store could not be read or refuses writes, logs, replica sets or partition leaders are missing, a log cannot be written to, a leader makes no progress, no ingress runs, a probe is refused or not answered, or no admin node reports the leaders reliably',
  usualSeconds: null,
  ends: 'from-outside',
  stage: 2,
  next: ['serving', 'reconfiguring', 'metadata-unavailable', 'bootstrapping', 'forming', 'split'],
  judge: (view, nodes) => {
    const impaired = view.nodes
      .filter((node) => !wasNotAsked(view, node) && nodes.get(node.key)?.state !== 'serving')
      .map(({ key }) => key)
    const wasRead = [...view.reads.values()].some(({ status }) => status === 'collected')
    // States describe the cluster. A handler that fails does not change them, because a deployment may be its cure.
    const outages = outagesIn(view.snapshot, { state: 'degraded', nodes }).filter(
      ({ kind }) => kind !== 'handler',
    )
    const missing = missingParts(view)
    const unknown = unknownLeaders(view, nodes)
    const reasons = [
      ...(wasRead ? [] : ['the metadata store was not read']),
      ...missing.map(({ because }) => because),
      ...impaired.map((key) => `${view.nameOf(key)} is ${nodes.get(key)?.state ?? 'unknown'}`),
      ...outages.filter(isNamed).map(({ problem }) => problem),
      ...(unknown === null ? [] : [unknown.because]),
    ]
    if (reasons.length === 0) return null
    return {
      because: reasons.join('; '),
      waitsFor: [
        ...impaired.map((key) => `${view.nameOf(key)} to serve again`),
        ...missing.map(({ waitsFor }) => waitsFor),
        ...new Set(outages.flatMap(endOf)),
        ...(unknown === null ? [] : [unknown.waitsFor]),
      ],
    }
  },
  nextSteps: (view, nodes) => {
    const steps = view.nodes.flatMap(({ key, id, address }) => {
      const step = hasLostItsLog(view, id)
        ? lostLogStep
        : leadsElsewhere(view, key)
          ? otherClusterStep
          : nodes.get(key)?.state === 'unreachable' && isDraining(view, id)
            ? removalStep(key)
            : stepForNode(nodes.get(key)?.state)
      if (step === null) return []
      const draft = draftOf(step)
      return [{ ...draft, text: `${nodeAt(view, key, address)}: ${draft.text}`, on: key }]
    })
    if (steps.length > 0) return steps
    const [silent] = silentAdmins(view, nodes)
    return [silent === undefined ? checkAgain(view) : askTheAdmins(view, silent)]
  },
}

/** A split network breaks many paths, so only the first one is named. */
const isNamed = ({ because }: Outage, index: number, all: readonly Outage[]): boolean =>
  because !== 'no-answer' || index === all.findIndex((other) => other.because === because)

/** What ends an outage. A silent leader is already awaited as a node. */
const endOf = ({ because, partitions }: Outage): readonly string[] => {
  if (because === 'leader-silent') return []
  if (because === 'no-leader') return [`a leader for ${counted(partitions.length, 'partition')}`]
  if (because === 'log-closed') return [`${counted(partitions.length, 'log')} to accept writes`]
  if (because === 'no-progress' || because === 'log-unreached') return ['records to be stored and applied']
  if (because === 'unwritable') return ['the metadata store to accept writes']
  return ['calls to get through']
}

/** The next step if every node is serving: the cluster usually recovers on its own, and if not, a check shows why. */
const checkAgain = ({ snapshot }: ClusterView): ActionDraft => ({
  text: 'Logs and leaders usually settle within 15 s. If something still fails, find out why:',
  command: preflight('check', '-s', snapshot.addresses.join(',')),
})

/** The next step if every node is serving, but no admin node reports the leaders. */
const askTheAdmins = ({ nameOf }: ClusterView, { key, code }: SilentAdmin): ActionDraft => ({
  text: `The admin node ${nameOf(key)} does not report the partition leaders. Find out why:`,
  command: preflight('explain', code),
})

/** A log server without its log store exits after each start, so restarting it does not help. */
const hasLostItsLog = (view: ClusterView, id: number | null): boolean =>
  view.nodesConfiguration?.nodes.some((node) => node.id === id && node.storageState === 'data-loss') === true

const isDraining = ({ nodesConfiguration }: ClusterView, id: number | null): boolean =>
  nodesConfiguration?.nodes.some((node) => node.id === id && isLeaving(node)) === true

/** The next step for a node that was stopped because it is being removed. */
const removalStep = (key: string): ActionDraft => ({
  text: 'its removal is not complete. To get the next step:',
  command: preflight('can-i', 'remove', key),
})

const lostLogStep: ActionDraft = {
  text: 'its log store is lost, so it exits after each start. Do not restore a backup. To bring it back or replace it, see:',
  command: preflight('explain', 'health/log-storage-intact'),
}

/** Whether a node of another cluster now uses its address. */
const leadsElsewhere = (view: ClusterView, key: string): boolean => {
  const fact = factOfNode(view, key)
  return fact?.status === 'unavailable' && fact.error.code === errorCodes.differentCluster
}

const otherClusterStep =
  'another cluster answers at its address. If this node started with an empty data directory, it may have created this cluster: stop it, mount its original data directory, set `auto-provision = false`, and start it. Otherwise, start it with a new address (RESTATE_ADVERTISED_ADDRESS), and do not change the other node.'

const stepForNode = (state: NodeState | undefined): ActionText | null =>
  nodeStateTable.find((definition) => definition.state === state)?.nextStep ?? null
