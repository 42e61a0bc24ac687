import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, writeFileSync } from 'node:fs'
import type { Duplex } from 'node:stream'

/** The address of the bridge, where pods reach this process. It exists only in the network that `enterOwnNamespaces` creates. */
export const hostAddress = '10.244.0.1'

/** Where Debian installs the network plugins. */
export const cniFolder = '/usr/lib/cni'

const marker = 'PREFLIGHT_OWN_NAMESPACES'

const programs = [
  'busybox',
  'containerd',
  'coredns',
  'etcd',
  'helm',
  'ip',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubectl',
  'kubelet',
  'runc',
]

/** Why no Kubernetes with pods can run here; undefined if it can. */
export const whyNoKubernetes = (): string | undefined => {
  if (process.getuid?.() !== 0) return 'it needs root'
  const missing = programs.filter((name) => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0)
  if (!existsSync(cniFolder)) missing.push('the CNI plugins')
  if (missing.length > 0) return `tools/programs.sh has not installed ${missing.join(', ')}`
  const tried = spawnSync('unshare', ['--user', '--map-root-user', '--net', 'true'], { encoding: 'utf8' })
  return tried.status === 0 ? undefined : (tried.error?.message ?? tried.stderr.trim())
}

/** Whether this process runs in the namespaces of `enterOwnNamespaces`. */
export const isInOwnNamespaces = (): boolean => process.env[marker] !== undefined

/** Runs a command with the mounts and processes of a machine of its own. They end with the command. */
export const asMachine = [
  'unshare',
  '--mount',
  '--uts',
  '--ipc',
  '--pid',
  '--kill-child',
  '--mount-proc',
] as const

/**
 * The script that gives a new machine its folders and its bridge. There is no default route, so nothing leaves this network. The kubelet
 * must not change the settings of the kernel. Without a fixed MAC address, that of the bridge would change as pods come and go.
 */
export const machineSetUp = (address: string): string => `set -e
for folder in /run /var/lib /var/log; do mount -t tmpfs tmpfs $folder; done
for folder in /proc/sys/vm /proc/sys/kernel; do mount --bind -o ro $folder $folder; done
mount --make-rshared /
ip link set lo up
ip link add cni0 address 02:00:00:00:00:0${address.at(-1)} type bridge
ip address add ${address}/24 dev cni0
ip link set cni0 up`

/** Also gives the machine its own names, and then runs its arguments. */
const setUp = `${machineSetUp(hostAddress)}
echo '127.0.0.1 localhost' > /run/hosts && mount --bind /run/hosts /etc/hosts
echo 'nameserver 127.0.0.1' > /run/resolv.conf && mount --bind /run/resolv.conf /etc/resolv.conf
"$@"`

/**
 * Runs this program again with its own users, network, mounts and processes, and exits with its exit code. Only the second run returns.
 * When it ends, the kernel ends everything that it has started.
 */
export const enterOwnNamespaces = async (): Promise<void> => {
  if (isInOwnNamespaces()) return
  const program = [process.execPath, ...process.execArgv, ...process.argv.slice(1)]
  // Each stage runs the stages after it.
  const stages = [['--user'], runScript(waitForUsers), [...asMachine, '--net'], runScript(setUp), program]
  const child = spawn('unshare', stages.flat(), {
    stdio: ['inherit', 'inherit', 'inherit', 'pipe'],
    env: { ...process.env, [marker]: 'yes' },
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(signal, () => child.kill('SIGKILL'))
  await mapUsers(child)
  const [code] = (await once(child, 'exit')) as [number | null]
  process.exit(code ?? 1)
}

/** The words after these are the arguments of the script. */
const runScript = (script: string): readonly string[] => ['sh', '-c', script, 'sh']

/** Only a process outside of a namespace may map more than one user. So the shell reports on descriptor 3, and waits for `mapUsers`. */
const waitForUsers = 'echo >&3 && read -r _ <&3 && exec "$@" 3>&-'

const mapUsers = async (child: ChildProcess): Promise<void> => {
  const pipe = child.stdio[3] as Duplex
  await once(pipe, 'data', { signal: AbortSignal.timeout(30_000) })
  for (const map of ['uid_map', 'gid_map']) writeFileSync(`/proc/${child.pid}/${map}`, '0 0 65536')
  pipe.end('\n')
}
