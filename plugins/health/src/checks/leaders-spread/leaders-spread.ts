import { defineCheck, facts, nodeKey, restatectl } from '@restate-preflight/core'
import { findControllerPatience, versionsWith } from '@restate-preflight/core/helpers'
import type { EpochMetadata, NodesConfiguration } from '@restate-preflight/core/model'
import { allEpochs } from '../../all-epochs.ts'

export const leadersSpread = defineCheck({
  id: 'health/leaders-spread',
  should: 'the leaders of partitions are spread over the workers',
  tags: ['partitions'],
  severity: 'info',
  // Before, an operator cannot move leaders.
  applies: { restate: versionsWith('leadership-policy') },
  facts: {
    epochs: facts.epoch,
    table: facts.partitionTable,
    configuration: facts.nodesConfiguration,
    idents: facts.ident,
    settings: facts.settings,
  },
  absence: { handled: ['epochs'], spared: ['idents', 'settings'] },
  // After a restart, leaders return to a node within seconds, unless the controller defers that.
  settleMs: 30_000,
  required: false,
  messages: {
    'many-leaders': {
      summary: '{node} leads {count} of {total} partitions',
      details: 'An even share would be {share}.',
      impact: '{node} does most of the work, so calls can be slower than necessary. Nothing is at risk.',
      fix: [
        {
          text: 'No action is needed. To see the leaders and their replicas:',
          command: restatectl('partitions', 'list'),
        },
      ],
    },
  },
  run(context) {
    const { facts, available, report } = context
    const workers = activeWorkers(facts.configuration)
    const { defersHandover } = findControllerPatience(facts.configuration, available('settings'))
    const idents = available('idents')
    const newcomers = workers.filter(
      (id) => (idents.get(nodeKey(id))?.ageSeconds ?? Infinity) < handoverSeconds,
    )
    const epochs = [...allEpochs(context)].flatMap(([id, epoch]) => (epoch === null ? [] : [{ id, epoch }]))
    const byLeader = Map.groupBy(epochs, ({ epoch }) => epoch.leader?.nodeId.id)
    const led = (worker: number) => byLeader.get(worker) ?? []
    const [busiest] = workers.toSorted((a, b) => led(b).length - led(a).length)
    const share = epochs.length / workers.length
    if (busiest === undefined || led(busiest).length <= 2 * share + tolerated) return

    const replicas = led(busiest).flatMap(({ epoch }) => (isFree(epoch) ? epoch.current.replicaSet : []))
    // Its leaders were pinned there, or have no other replica.
    if (!workers.some((worker) => worker !== busiest && replicas.includes(worker))) return
    if (defersHandover && replicas.some((worker) => worker !== busiest && newcomers.includes(worker))) return
    report('many-leaders', {
      node: nodeKey(busiest),
      count: led(busiest).length,
      total: epochs.length,
      share: Math.round(share),
    })
  },
})

/** Number of leaders above twice the share that a node can have by chance. */
const tolerated = 4

/** How long leaders may take to return to a node. The release notes of Restate 1.8.2 expect several minutes under load. */
const handoverSeconds = 600

const activeWorkers = ({ nodes }: NodesConfiguration): readonly number[] =>
  nodes.filter(({ workerState }) => workerState === 'active').map(({ id }) => id)

/** Whether no operator has chosen the leader. */
const isFree = ({ leadershipPolicy }: EpochMetadata): boolean => leadershipPolicy === null
