import { expect, it } from 'vitest'
import { entry } from '../../test/guard-objects.ts'
import {
  alone,
  cluster,
  degraded,
  forbidden,
  hangs,
  nothingAnswers,
  scale,
  type Scene,
  verdictIn,
} from '../../test/guard-scenes.ts'

const annotate = 'To stop it anyway, annotate the pod with restate-preflight/allow-stop=true.'
const warn = 'To turn all denials into warnings, start the guard with --mode warn.'
const refused = (node: string) => `No answer from ${node}: connection refused.`

it.each<[string, Scene, string]>([
  [
    'an approved pod',
    { approvals: [entry(1)] },
    `Not now: the metadata store would lose its quorum (1 of 3 servers left, 2 needed). Waiting for restate-1 to restart and serve again. ${annotate}`,
  ],
  [
    'a node that is down',
    { restate: degraded },
    `No: the metadata store would lose its quorum (1 of 3 servers left, 2 needed). restate-2 (N3) is already down. ${refused('restate-2 at http://127.0.0.1:5003')} ${annotate} ${warn}`,
  ],
  [
    'an upgrade',
    forbidden,
    `No: restate-0 (N1), restate-1 (N2) and restate-2 (N3) run 1.7.2, and Restate 1.8.1 needs 1.7.3 or later on all nodes. Upgrade to 1.7.12 first. To end the rollout, set the previous image again. ${annotate} ${warn}`,
  ],
  [
    'the only node',
    alone,
    `No: restate-0 (N1) is the only node. If calls can wait while it restarts, start the guard with --single-node allow. ${annotate} ${warn}`,
  ],
  [
    'the only node, with the chart',
    { ...alone, settings: { usesChart: true } },
    `No: restate-0 (N1) is the only node. If calls can wait while it restarts, set the chart value guard.singleNode=allow. ${annotate} To turn all denials into warnings, set the chart value guard.mode=warn.`,
  ],
  [
    'a scale-down',
    { change: scale(4, 3), restate: cluster(4) },
    `No: restate-3 (N4) still has replicas of 2 partitions. For the next steps, run \`restate-preflight can-i remove restate-3 -n shop\`. To scale down anyway, annotate the StatefulSet with restate-preflight/allow-replicas=3. ${warn}`,
  ],
  [
    'addresses without a known node',
    {
      restate: cluster(1)
        .down('N1')
        .nodes(() => []),
    },
    `Unknown: the nodes of the cluster are not known: no node answered. ${refused('http://127.0.0.1:5001')} ${annotate} ${warn}`,
  ],
  [
    'a node that only the guard sees hang',
    { ...alone, replies: [hangs] },
    `Unknown: the pod is ready, and the guard gets no answer from any node. It seems that the node at http://10.0.0.10:5122 hangs: it accepted the connection but did not answer within 3000 ms. Check the guard's own network, for example the proxy of a service mesh. If the node does hang, the pod may stop once it is not ready. ${annotate} ${warn}`,
  ],
  [
    'silent nodes',
    { restate: nothingAnswers },
    `Unknown: the nodes of the cluster are not known: no node answered. ${[1, 2, 3].map((id) => refused(`http://127.0.0.1:500${id}`)).join(' ')} ${annotate} ${warn}`,
  ],
])('the denial for %s has the reason and what to do', async (_, scene, message) => {
  await expect(verdictIn(scene)).resolves.toMatchObject({ message })
})

it('names the silent nodes if the time is over', async () => {
  await expect(verdictIn({ restate: degraded, signal: AbortSignal.abort() })).rejects.toThrow(
    refused('restate-2 at http://127.0.0.1:5003'),
  )
})
