import { defineCheck, facts, type Cause, type Lifecycle, type Target } from '@restate-preflight/core'
import { brokenPaths, errorCodes, wasExamined, wrongClocks } from '@restate-preflight/core/helpers'
import type { IngressProbes, NodeClock } from '@restate-preflight/core/model'
import { clockIsWrong, nodeIsDown } from '../../causes.ts'

/** A split network can break thousands of links. The first ones show the problem. */
const maxFindings = 50

const whenFull =
  'Callers that wait for slow or stuck calls use up the limit of the ingress. Fix or cancel those calls, or increase `ingress.concurrent-api-requests-limit`.'
const whenBroken =
  'Read the log of the node, and of any proxy in front of it. Until it is fixed, send calls to another ingress.'
const withoutNodes =
  'Check the proxy at `ingress.url`, if there is one. To check the leader of the partition, pass a node with -s.'

export const callsAnswered = defineCheck({
  id: 'health/calls-answered',
  should: 'every partition answers through every ingress',
  tags: ['calls', 'gate'],
  severity: 'high',
  facts: { probes: facts.probes, clocks: facts.clock },
  absence: { spared: ['probes', 'clocks'] },
  // A probe has already waited for 3 s, and an ingress learns about a new leader within 5 s.
  settleMs: 6_000,
  transitional: true,
  isOneProblem: true,
  explainsOutages: ['no-answer', 'refused'],
  messages: {
    'link-broken': {
      summary: 'Calls through {ingress} do not reach {leader}',
      details:
        '{leader} leads {partition|partition|partitions} {partition}, which {partition|does|do} not answer through {ingress}.',
      impact:
        'Calls to keys of {partition|this partition|these partitions} wait if they arrive at {ingress}.',
      fix: [
        'Check the network from {ingress} to the fabric port of {leader}. Until it works, send calls to another ingress.',
        { text: 'Check the advertised address of {leader}:', command: 'restatectl nodes list' },
      ],
    },
    'ingress-silent': {
      summary: 'Calls through {ingress} get no answer',
      details:
        '{partition|Partition|Partitions} {partition} {partition|does|do} not answer through {ingress}, but other ingresses or partitions work.',
      impact:
        'Calls to keys of {partition|this partition|these partitions} wait if they arrive at {ingress}.',
      fix: [
        'Send calls to another ingress.',
        {
          text: 'Check the network from {ingress} to the other nodes, and its log. If both look normal, restart it.',
          tasks: ['read-log', 'restart'],
          on: '{ingress}',
        },
      ],
    },
    'port-silent': {
      summary: 'Calls through {ingress} get no answer',
      details:
        '{address} {address|accepts|accept} connections, but {address|does|do} not answer GET /restate/health.',
      impact: 'All calls that arrive there wait.',
      fix: [
        'Check which program listens at {address}, for example with `ss -ltnp`. If it is not Restate or a working proxy, stop it, or give the ingress another port.',
        { text: 'If it is Restate, check its load and its log.', tasks: ['read-log'], on: '{ingress}' },
      ],
    },
    refused: {
      summary: '{ingress} refuses calls with HTTP {status}',
      details: 'It has refused {probes}, as it does with calls.',
      impact: 'Calls that arrive there fail.',
      fix: [whenFull, whenBroken],
    },
    'partition-silent': {
      summary: '{partition|Partition|Partitions} {partition} {partition|does|do} not answer',
      details:
        'No ingress that was tried gets an answer from {partition|it|them}. Last known leader: {leader}.',
      impact: 'Calls to keys of {partition|this partition|these partitions} wait.',
      fix: [
        {
          text: 'Check the load and the log of the leader, and the network from the ingress nodes to it.',
          tasks: ['read-log'],
          on: '{leader}',
        },
        {
          text: 'If these look normal, restart the leader, so that another replica takes over.',
          tasks: ['restart'],
          on: '{leader}',
        },
      ],
    },
  },
  run({ target, nodes, lifecycle, look, available, report, unknown, notApplicable }) {
    const probes = look('probes')
    if (probes.status === 'unavailable') {
      const { error } = probes
      return isCutShort(error.code)
        ? unknown(error)
        : notApplicable(`the ingress was not checked: ${error.message}`)
    }
    const { ingresses } = probes.value
    const configured = ingresses.find((ingress) => ingress.node === null && !wasExamined(ingress))?.error
    const isFailing = ingresses.some(isRefusing) || brokenPaths(probes.value).length > 0
    // A proxy that asks for a token has answered.
    if (configured != null && configured.code !== errorCodes.ingressDeniedAccess && !isFailing)
      return unknown(configured)
    if (!ingresses.some(wasExamined))
      return notApplicable(
        `the ingress was not checked: ${ingresses[0]?.error?.message ?? 'nothing could be tried'}`,
      )
    for (const { node, answered, refusals, refusedWith: status } of ingresses
      .filter(isRefusing)
      .slice(0, maxFindings)) {
      const targets = [target, ...(node === null ? [] : [{ kind: 'node', id: node } as const])]
      const isPartial = answered.length > 0 && refusals !== undefined
      const refused = isPartial
        ? `${refusals.count} of ${refusals.requests} probes, also at a slow pace`
        : 'all probes'
      const data = { ingress: node ?? 'The configured ingress', status, probes: refused }
      report('refused', data, {
        targets,
        key: node ?? 'configured',
        fix: status === 429 ? whenFull : whenBroken,
      })
    }
    for (const path of brokenPaths(probes.value).slice(0, maxFindings)) {
      const partition = path.partitions.map(String)
      const down = downAmong(path.nodes, lifecycle)
      const about = {
        targets: [target, ...path.nodes.map((id): Target => ({ kind: 'node', id }))],
        magnitude: Math.max(partition.length, 1),
        follows: down.length > 0 ? down : clocksAmong(path.nodes, available('clocks')),
      }
      if (path.part === 'link') {
        const { ingress, leader } = path
        report('link-broken', { ingress, leader, partition }, { ...about, key: `${ingress}>${leader}` })
      } else if (path.part === 'ingress') {
        const ingress = path.ingress ?? 'the configured ingress'
        const details = { ...about, key: path.ingress ?? 'configured' }
        const address = ingresses.find(({ node, isSilent }) => node === path.ingress && isSilent)?.address
        if (address == null) report('ingress-silent', { ingress, partition }, details)
        else report('port-silent', { ingress, address }, details)
      } else {
        const leader = path.leader ?? 'unknown'
        report(
          'partition-silent',
          { partition, leader },
          { ...about, severity: 'critical', ...(nodes.length === 0 && { fix: withoutNodes }) },
        )
      }
    }
  },
})

const isRefusing = (ingress: IngressProbes): ingress is IngressProbes & { readonly refusedWith: number } =>
  ingress.refusedWith !== undefined

/** The run timed out or was interrupted. */
const isCutShort = (code: string): boolean =>
  code === errorCodes.runTimedOut || code === errorCodes.interrupted

const downAmong = (nodes: readonly string[], lifecycle: Lifecycle): readonly Cause[] =>
  nodes
    .filter((node) =>
      ['unreachable', 'hung', 'isolated', 'zombie'].includes(lifecycle.nodes.get(node)?.state ?? ''),
    )
    .map(nodeIsDown)

/** A node learns who leads a partition from gossip, which a wrong clock stops. */
const clocksAmong = (nodes: readonly string[], clocks: ReadonlyMap<string, NodeClock>): readonly Cause[] =>
  wrongClocks(clocks, new Map()).flatMap(({ node }) => (nodes.includes(node) ? [clockIsWrong(node)] : []))
