import { execa } from 'execa'
import { retried } from './client.ts'
import type { ComponentCommand } from './components.ts'
import { type Image, importImage, pause } from './images.ts'
import { asMachine, machineSetUp } from './namespaces.ts'
import type { Kubernetes } from './start-kubernetes.ts'
import {
  containerdOf,
  ctrOf,
  kubeletOf,
  secondWorker,
  socketOf,
  type WorkerMachine,
  writeWorkerSettings,
} from './worker.ts'

/** The second machine of a Kubernetes. Disposing it also deletes its node. */
export interface Machine extends AsyncDisposable {
  /** The name of its Kubernetes node. */
  readonly name: string
  /** Cuts its network, and then ends all its processes. So neither Kubernetes nor the peers of its pods get a sign. */
  lose(): Promise<void>
}

/**
 * Starts a kubelet and a containerd with their own network, mounts and processes, and waits until their node is ready. A `hostPath` below
 * the folder of the cluster is the same on both machines, like a network disk.
 */
export const addMachine = async (kubernetes: Kubernetes, images: readonly Image[]): Promise<Machine> => {
  const worker = secondWorker(kubernetes.folder)
  await writeWorkerSettings(worker)
  const command = ['sh', '-ec', plugIn(worker), 'sh', ...asMachine, 'sh', '-c', runUntilInputEnds(worker)]
  const running = execa('unshare', ['--net', ...command], { stderr: 'inherit', reject: false })
  await retried(() => execa({ timeout: 30_000 })`${ctrOf(worker)} version`)
  for (const image of [pause(), ...images]) await importImage(image, worker)
  await kubernetes.kubectlUntilItWorks('wait', '--for=condition=Ready', `node/${worker.name}`)

  let losing: Promise<void> | undefined
  const lose = async (): Promise<void> => {
    await execa`ip link delete ${worker.name}`
    running.stdin.end()
    await running
  }
  return {
    name: worker.name,
    lose: () => (losing ??= lose()),
    [Symbol.asyncDispose]: async () => {
      await (losing ?? lose())
      await kubernetes.kubectl('delete', 'node', worker.name, '--ignore-not-found')
      // The logs stay.
      await execa`rm -rf ${worker.folder}/containerd ${socketOf(worker)}`
      // The pods of the next machine get the same addresses.
      await execa`ip neighbour flush dev cni0`
    },
  }
}

/** Connects the new network to the bridge of this process. */
const plugIn = ({ name }: WorkerMachine): string => `
ip link add eth0 type veth peer name ${name} netns ${process.pid}
nsenter --target ${process.pid} --net ip link set ${name} master cni0 up
exec "$@"`

/** The kernel would also end the containers, but leave their control groups behind. */
const runUntilInputEnds = (worker: WorkerMachine): string => {
  const ctr = ctrOf(worker).join(' ')
  const inBackground = (component: ComponentCommand) =>
    `${component.join(' ')} >> ${worker.folder}/${component[0]}.log 2>&1 &`
  return `${machineSetUp(worker.address)}
ip link set eth0 master cni0 up
${inBackground(containerdOf(worker))}
timeout 60 sh -c 'until ${ctr} version > /dev/null 2>&1; do sleep 0.2; done'
${inBackground(kubeletOf(worker))}
read -r _ || kill -KILL $!
for task in $(${ctr} tasks list --quiet); do ${ctr} tasks delete --force $task > /dev/null 2>&1 & ending="$ending $!"; done
[ -z "$ending" ] || wait $ending`
}
