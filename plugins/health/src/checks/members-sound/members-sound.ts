import { defineCheck, facts, preflight } from '@restate-preflight/core'
import { meanText, membersOf, slownessText } from '@restate-preflight/core/helpers'

const compare = { text: 'Compare the nodes:', command: preflight('status', '--metadata') }
const hidden =
  'A quorum hides a slow member. If another node stops, writes can wait for {node}, and calls become slow.'
const repairDisk = [
  'Check the volume of {node} for throttling, errors and other users, or give the node a faster one.',
  compare,
] as const

export const membersSound = defineCheck({
  id: 'health/members-sound',
  should:
    'no member of the metadata store is stuck, and no node is slow to sync its disk or to read the store',
  tags: ['metadata', 'metrics', 'storage'],
  severity: 'medium',
  facts: { reads: facts.memberReads },
  absence: { handled: ['reads'] },
  // The reads have already confirmed it.
  settleMs: 0,
  required: false,
  messages: {
    'slow-disk': {
      warnsEarly: true,
      summary: 'The disk of {node} is slow',
      details: 'An fsync takes {time}.',
      impact: hidden,
      fix: repairDisk,
    },
    'stalling-disk': {
      warnsEarly: true,
      summary: 'The disk of {node} has stalled',
      details: 'A recent write took {time}.',
      impact: hidden,
      fix: repairDisk,
    },
    'disk-not-measured': {
      summary: '{node|The disk|The disks} of {node} {node|was|were} not measured',
      details: 'The statistics of RocksDB are off, and no recent write was seen.',
      impact: 'A slow disk can stay unnoticed until another node stops.',
      fix: [
        {
          text: 'Remove `rocksdb-disable-statistics` from the configuration of {node}.',
          tasks: ['configure'],
          on: '{node}',
        },
      ],
    },
    'slow-network': {
      warnsEarly: true,
      summary: 'Requests from {node} to the metadata store are slow',
      details: 'A read takes {time}. It needs no disk, so the network is the likely cause.',
      impact: hidden,
      fix: [
        'Check the latency and the packet loss between {node} and the store, and the CPU load of the node.',
        compare,
      ],
    },
    stuck: {
      warnsEarly: true,
      summary: 'The metadata server of {node} is stuck',
      details:
        'It applies no entries, and is behind by {behind}. The likely cause is that entries do not arrive over the network.',
      impact: '{node} cannot confirm writes, so the metadata store tolerates one failure fewer.',
      fix: [
        {
          text: 'If `networking.message-size-limit` is lower on {node} than on the leader, raise it, and restart the node.',
          tasks: ['configure'],
          on: '{node}',
        },
        {
          text: 'Otherwise, check the log and the disk of {node}, and its connection to the leader.',
          tasks: ['read-log'],
          on: '{node}',
        },
      ],
    },
    'all-disks-slow': {
      warnsEarly: true,
      summary: 'The disks of all nodes are slow',
      details: 'An fsync takes at least {time} on each node.',
      impact: 'Each step of a call, and each change of the metadata, waits for an fsync.',
      fix: ['Check the storage or the machine that the nodes share, or use faster volumes.', compare],
    },
    'all-requests-slow': {
      warnsEarly: true,
      summary: 'The metadata store is slow for all nodes',
      details: 'A read takes at least {time} on each node.',
      impact: 'Leader elections, new log segments and deployments wait for such reads.',
      fix: ['Check the load and the network of the leader of the metadata store.', compare],
    },
  },
  run({ look, report, notApplicable }) {
    const reads = look('reads')
    if (reads.status === 'unavailable') return notApplicable('the counters of the nodes were not read twice')
    const { members, allSlow } = membersOf(reads.value)
    // Frequent checks see every hiccup, and can wait for the next one. An audit that meets a stall has no second chance.
    const isWatched = reads.value.at(-1)?.isFrequent === true
    for (const { node, state, slowness, behind, unmeasuredDisk } of members) {
      const about = { key: node, targets: [{ kind: 'node', id: node }] } as const
      if (slowness?.stalls !== undefined)
        report(
          'stalling-disk',
          { node, time: slownessText(slowness) },
          { ...about, ...(slowness.stalls === 'once' && isWatched && { severity: 'low' }) },
        )
      else if (slowness !== null)
        report(`slow-${slowness.cause}`, { node, time: slownessText(slowness) }, about)
      else if (state === 'stuck') report('stuck', { node, behind: behind ?? 0 }, about)
      else if (unmeasuredDisk === 'no-statistics')
        report('disk-not-measured', { node }, { targets: about.targets, severity: 'info' })
    }
    if (allSlow !== null)
      report(allSlow.cause === 'disk' ? 'all-disks-slow' : 'all-requests-slow', {
        time: meanText(allSlow.ms),
      })
    else if (members.every(({ state }) => state === 'unknown' || state === 'down'))
      notApplicable('the nodes have measured nothing between the reads')
  },
})
