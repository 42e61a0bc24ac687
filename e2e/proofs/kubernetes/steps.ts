import assert from 'node:assert/strict'
import { setTimeout as delay } from 'node:timers/promises'
import { until } from '@restate-preflight/local-cluster/harness'
import { restateImage } from '@restate-preflight/local-cluster/kubernetes'
import { execa } from 'execa'
import type { Scene } from './observer.ts'
import { namespace, podNames, type Stage } from './stage.ts'

/** Something that makes Kubernetes stop pods. It ends when their replacements are ready. */
export type Step = (stage: Stage, scene: Scene) => Promise<void>

export const rolloutRestart: Step = (stage, scene) =>
  rollOut(stage, scene, 'rollout', 'restart', 'statefulset/restate')

export const upgrade: Step = async (stage, scene) => {
  const { name } = restateImage('1.8.1')
  const images = () =>
    stage.kubectl('get', 'pods', '-l', 'app=restate', '-o', 'jsonpath={.items[*].spec.containers[0].image}')
  assert.equal(await images(), Array(3).fill(restateImage('1.7.12').name).join(' '))
  await rollOut(stage, scene, 'set', 'image', 'statefulset/restate', `restate=${name}`)
  assert.equal(await images(), Array(3).fill(name).join(' '))
}

/** Kills all replicas of the guard as soon as it has approved the first pod. */
export const withGuardKilled =
  (step: Step): Step =>
  async (stage, scene) => {
    const guard = ['-n', namespace, '-l', 'app.kubernetes.io/component=guard']
    // The kubelet can remove a killed container, and with it its exit code, within a second.
    const restarts = async () =>
      (await stage.kubernetes.kubectl('get', 'pods', ...guard, '-o', 'jsonpath={..restartCount}'))
        .split(' ')
        .map(Number)
    const [first = NaN, second = NaN] = await restarts()
    const killing = scene.untilFirstStop().then(() => stage.kubernetes.signal('SIGKILL', ...guard))
    await Promise.all([step(stage, scene), killing])
    assert.deepEqual(await restarts(), [first + 1, second + 1])
  }

/** There is no disruption budget, as with Restate's chart. One would refuse the second eviction by itself. */
export const twoEvictions: Step = async (stage, scene) => {
  const pods = ['restate-0', 'restate-1']
  await Promise.all(pods.map((pod) => evict(stage, pod)))
  await scene.untilReplaced(pods)
}

/** The disruption budget of the operator allows this eviction, because the pod that hangs is still ready. */
export const evictionWhileAnotherHangs: Step = async (stage, scene) => {
  await stage.kubectl('create', 'pdb', 'restate', '--selector=app=restate', '--max-unavailable=1')
  await stage.kubectl('wait', 'pdb/restate', '--for=jsonpath={.status.disruptionsAllowed}=1', '--timeout=2m')
  let isEvicted: boolean
  {
    await using _hanging = await scene.hang('restate-2')
    isEvicted = await tryToEvict(stage, 'restate-0')
    await scene.untilReleased()
    // Long enough for the callers to notice if the quorum is gone.
    if (isEvicted) await delay(12_000)
  }
  if (!isEvicted) await evict(stage, 'restate-0')
  await scene.untilReplaced(['restate-0'])
  await stage.kubectl('delete', 'pdb/restate')
}

const rollOut = async (stage: Stage, scene: Scene, ...change: readonly string[]): Promise<void> => {
  await stage.kubectl(...change)
  await stage.kubectl('rollout', 'status', 'statefulset/restate', '--timeout=5m')
  await scene.untilReplaced(podNames)
}

/** Like a drain, this tries again until the eviction is accepted. */
const evict = (stage: Stage, pod: string): Promise<void> =>
  until(`${pod} is evicted`, async () => (await tryToEvict(stage, pod)) || delay(2_000, false))

const tryToEvict = async ({ kubernetes }: Stage, pod: string): Promise<boolean> => {
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod } })
  const path = `/api/v1/namespaces/${namespace}/pods/${pod}/eviction`
  const { failed, stderr } = await execa({ env: kubernetes.env, input, reject: false, timeout: 120_000 })`
    kubectl create --raw ${path} -f -`
  if (failed) assert.match(stderr, /TooManyRequests|failed calling webhook/)
  return !failed
}
