import { errorRecord, restatectl } from '@restate-preflight/core'
import { changeCalls } from '@restate-preflight/core/helpers'
import { toAction } from '@restate-preflight/core/host'
import { describe, expect, it } from 'vitest'
import type { ClusterFlags } from '../src/flags/cluster-flags.ts'
import { commands } from '../src/commands.ts'
import { completeCommand, onSameCluster } from '../src/advice/same-cluster.ts'

const address = 'http://10.0.0.1:5122'
const all: ClusterFlags = {
  config: 'my clusters.yaml',
  cluster: 'shop',
  address: [address, 'http://[::1]:5122'],
  'single-address': true,
  'tls-ca': 'ca.pem',
  'tls-cert': 'client.pem',
  'tls-key': "it's.key",
}
const settings = { addresses: [address], addressMap: {}, tls: {} }
const withFlags = (command: string, flags: ClusterFlags): string => completeCommand(command, { flags }) ?? ''

describe('a restate-preflight command in the output', () => {
  it.each([
    ['restate-preflight wait --for serving', `restate-preflight wait --for serving -s ${address}`],
    ['restate-preflight check --since <FILE>', `restate-preflight check --since <FILE> -s ${address}`],
    ['restate-preflight status -s n1:5122,n2:5122', 'restate-preflight status -s n1:5122,n2:5122'],
    ['restate-preflight explain health/node-alive', 'restate-preflight explain health/node-alive'],
    ['restate-preflight checks list', 'restate-preflight checks list'],
  ])('%s has the address that the user gave', (command, expected) => {
    expect(withFlags(command, { address: [address] })).toBe(expected)
    expect(withFlags(command, {})).toBe(command)
    expect(withFlags(expected, { address: [address] })).toBe(expected)
  })

  it('has all flags that are needed to reach the cluster, quoted for a shell', () => {
    expect(withFlags('restate-preflight status', all)).toBe(
      String.raw`restate-preflight status --config 'my clusters.yaml' --cluster shop -s 'http://10.0.0.1:5122,http://[::1]:5122' -S --tls-ca ca.pem --tls-cert client.pem --tls-key 'it'\''s.key'`,
    )
  })

  it('keeps its own address, and gets the certificates for it', () => {
    expect(withFlags('restate-preflight status -s n2', { ...all, config: undefined })).toBe(
      String.raw`restate-preflight status -s n2 -S --tls-ca ca.pem --tls-cert client.pem --tls-key 'it'\''s.key'`,
    )
  })

  // `can-i` is always followed by a question.
  it.each(Object.entries(commands).filter(([id]) => id !== 'can-i'))(
    'has only flags of the command %s',
    (id, { flags = {} }) => {
      const known = Object.entries<{ readonly char?: string }>(flags).flatMap(([name, { char }]) => [
        `--${name}`,
        ...(char === undefined ? [] : [`-${char}`]),
      ])
      const added = withFlags(`restate-preflight ${id.replaceAll(':', ' ')}`, all).match(/(?<= )--?\w[\w-]*/g)
      expect(known).toEqual(expect.arrayContaining(added ?? []))
    },
  )
})

describe('a report', () => {
  const nodes = [
    { address: 'http://n1:5122', state: 'hung' },
    { address: 'http://n2:5122', state: 'serving' },
  ] as const

  it('has complete commands in all steps', () => {
    const report = {
      cluster: {
        nodes,
        lifecycle: { nextSteps: [{ text: 'Wait. To see why, run', command: 'restate-preflight status' }] },
      },
      findings: [
        {
          actions: [{ text: 'List the nodes:', command: 'restatectl nodes list' }],
          evidence: [{ value: { actions: 'data' } }],
        },
      ],
    }
    expect(onSameCluster(report, { cluster: 'shop' }, { ...settings, tls: { ca: '/etc/ca.pem' } })).toEqual({
      cluster: {
        nodes,
        lifecycle: {
          nextSteps: [{ text: 'Wait. To see why, run', command: 'restate-preflight status --cluster shop' }],
        },
      },
      findings: [
        {
          actions: [
            {
              text: 'List the nodes:',
              command: 'restatectl nodes list -s http://n2:5122 --tls-ca /etc/ca.pem',
            },
          ],
          evidence: [{ value: { actions: 'data' } }],
        },
      ],
    })
  })

  it.each([
    ['restatectl nodes list', `restatectl nodes list -s ${address}`],
    ['restatectl provision --address http://n3:5122', 'restatectl provision --address http://n3:5122'],
  ])('without nodes has the given address in %s', (command, expected) => {
    const report = { nextSteps: [{ text: 'Run', command }] }
    expect(onSameCluster(report, {}, settings)).toEqual({ nextSteps: [{ text: 'Run', command: expected }] })
  })

  it('uses the addresses in a snapshot if no node serves, and none if there is no address', () => {
    const nextSteps = [{ text: 'Run', command: 'restatectl nodes list' }]
    const none = { ...settings, addresses: [] }
    expect(onSameCluster({ run: { addresses: ['http://n1:5122'] }, nextSteps }, {}, none).nextSteps).toEqual([
      { text: 'Run', command: 'restatectl nodes list -s http://n1:5122' },
    ])
    expect(onSameCluster({ nextSteps }, {}, none).nextSteps).toEqual(nextSteps)
  })

  it('uses a node that may not have to be restarted', () => {
    const serving = ['N1', 'N2', 'N3'].map((id) => ({
      id,
      address: `http://${id}:5122`,
      state: 'serving' as const,
    }))
    const about = (...ids: readonly string[]) => ({
      targets: ids.map((id) => ({ kind: 'node' as const, id })),
    })
    const findings = [about('N1'), about('N1', 'N2', 'N3'), about('N2')]
    const nextSteps = [{ text: 'Run', command: 'restatectl nodes list' }]
    expect(
      onSameCluster({ cluster: { nodes: serving }, findings, nextSteps }, {}, settings).nextSteps,
    ).toEqual([{ text: 'Run', command: 'restatectl nodes list -s http://N3:5122' }])
  })

  it('uses the address by which this machine reaches the node', () => {
    const report = { cluster: { nodes }, nextSteps: [{ text: 'Run', command: 'restatectl nodes list' }] }
    const addressMap = { 'http://n2:5122': 'http://localhost:25122' }
    expect(onSameCluster(report, {}, { ...settings, addressMap }).nextSteps).toEqual([
      { text: 'Run', command: 'restatectl nodes list -s http://localhost:25122' },
    ])
  })

  it.each([
    [['1.6.2'], ['nodes list']],
    [['1.7.2'], ['nodes list', 'partitions leader show']],
    [['1.7.3'], ['nodes list', 'partitions leadership show', 'partitions placement show']],
    [
      ['1.6.2', '1.7.10'],
      ['nodes list', 'partitions leadership show', 'partitions placement show'],
    ],
    [[], ['nodes list', 'partitions leadership show', 'partitions placement show']],
  ])('of a cluster with %j has only commands that its restatectl has', (versions, expected) => {
    const nextSteps = ['nodes list', 'partitions leadership show', 'partitions placement show'].map(
      (command) => ({ text: 'Run', command: `restatectl ${command}` }),
    )
    expect(onSameCluster({ cluster: { versions, nodes: [] }, nextSteps }, {}, settings).nextSteps).toEqual(
      expected.map((command) => ({ text: 'Run', command: `restatectl ${command} -s ${address}` })),
    )
  })

  it('completes a command that is data by its arguments, not by its text', () => {
    const nextSteps = [toAction({ text: 'Run', command: restatectl('sql', 'select -s from t') })]
    expect(onSameCluster({ nextSteps }, {}, settings).nextSteps).toEqual([
      { text: 'Run', command: `restatectl sql 'select -s from t' -s ${address}` },
    ])
  })

  it.each(['kubectl get pods | grep  restate', "./repair.sh 'a b'"])('leaves %s as it is', (command) => {
    const nextSteps = [{ text: 'Run', command }]
    expect(onSameCluster({ nextSteps }, all, settings).nextSteps).toEqual(nextSteps)
  })

  it('has the steps of each error', () => {
    const error = errorRecord('RP1010')
    const command = 'restate-preflight status --cluster shop'
    expect(onSameCluster({ error }, { cluster: 'shop' }, settings)).toEqual({
      error: { ...error, actions: [expect.objectContaining({ command })] },
    })
  })
})

const killAll = changeCalls('kill', { places: [{ deployment: 'dp_1' }] })
const listAll = 'restate-preflight calls --deployment dp_1 --ids'

describe('a pipeline', () => {
  const adminUrl = 'http://shop:9070'
  it.each([{ 'admin-url': adminUrl }, { from: 'shop.json', config: undefined }])(
    'lists and changes the calls of the same cluster after %j',
    (flags) => {
      const report = { run: { adminUrl }, nextSteps: [toAction({ text: 'Kill', command: killAll })] }
      expect(
        onSameCluster(report, flags, { addresses: [], addressMap: {}, tls: {} }).nextSteps[0]?.command,
      ).toBe(
        `${listAll} --admin-url ${adminUrl} | RESTATE_ADMIN_URL=${adminUrl} xargs -rn1 -P4 restate -y invocations kill`,
      )
    },
  )
})

describe('a command for a cluster in Kubernetes', () => {
  const kubernetes = { namespace: 'shop', context: 'production', statefulSet: 'restate' }
  const exec = 'kubectl exec -it -n shop --context production'

  it.each([
    ['kubectl get pods', 'kubectl get pods -n shop --context production'],
    ['kubectl get pods -n other', 'kubectl get pods -n other --context production'],
    ['kubectl get pods -A --context test', 'kubectl get pods -A --context test'],
    ['restatectl nodes list', `${exec} statefulset/restate -- restatectl nodes list`],
    ['restate deployments list', `${exec} statefulset/restate -- restate deployments list`],
    ['restate-preflight status', 'restate-preflight status --cluster shop'],
    [
      'restate-preflight check -s restate-1',
      'restate-preflight check -s restate-1 -n shop --kube-context production',
    ],
  ])('%s reaches it', (command, expected) => {
    expect(completeCommand(command, { flags: { cluster: 'shop' }, kubernetes })).toBe(expected)
  })

  it('runs each part of a pipeline that needs the cluster in a pod, without a terminal', () => {
    const pod = '-n shop --context production statefulset/restate --'
    expect(completeCommand(killAll, { flags: { cluster: 'shop' }, kubernetes })).toBe(
      `${listAll} --cluster shop | kubectl exec -i ${pod} xargs -rn1 -P4 restate -y invocations kill`,
    )
  })

  it('passes a local file to the pod', () => {
    expect(
      completeCommand(
        { program: 'xargs', args: ['restate', 'invocations', 'resume'], inputFile: 'calls.txt' },
        { flags: {}, kubernetes },
      ),
    ).toMatch(/^kubectl exec -i -n .* resume < calls.txt$/)
  })

  it('runs in the pod of a node that works', () => {
    const to = { flags: {}, kubernetes, serving: 'http://restate-2.restate-cluster:5122' }
    expect(completeCommand('restatectl status', to)).toBe(`${exec} restate-2 -- restatectl status`)
  })
})
