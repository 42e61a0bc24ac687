import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { ComponentCommand } from './components.ts'
import { cniFolder, hostAddress } from './namespaces.ts'

/** A machine that runs pods. All machines and pods are in one subnet. */
export interface WorkerMachine {
  /** The name of its Kubernetes node. */
  readonly name: string
  readonly address: string
  readonly podAddresses: readonly [first: string, last: string]
  /** Contains its settings, images and logs. */
  readonly folder: string
}

export const pauseImage = 'local.test/pause:1'

/** The machine of this process and of the control plane, in the cluster with this folder. */
export const firstWorker = (folder: string): WorkerMachine => ({
  name: 'worker-1',
  address: hostAddress,
  podAddresses: ['10.244.0.10', '10.244.0.199'],
  folder: join(folder, 'worker-1'),
})

export const secondWorker = (folder: string): WorkerMachine => ({
  name: 'worker-2',
  address: '10.244.0.2',
  podAddresses: ['10.244.0.200', '10.244.0.250'],
  folder: join(folder, 'worker-2'),
})

/** Where the containerd of a machine listens. */
export const socketOf = ({ folder }: WorkerMachine): string => join(folder, 'containerd.sock')

/** The command line of `ctr` for the containers of a machine. */
export const ctrOf = (worker: WorkerMachine): ComponentCommand => [
  'ctr',
  `--address=${socketOf(worker)}`,
  '--namespace=k8s.io',
]

export const writeWorkerSettings = async (worker: WorkerMachine): Promise<void> => {
  const files = {
    'containerd.toml': containerdSettings(worker),
    '10-bridge.conflist': JSON.stringify(network(worker)),
    'kubelet.json': JSON.stringify(kubeletSettings(worker)),
  }
  await mkdir(worker.folder, { recursive: true })
  for (const [name, text] of Object.entries(files)) await writeFile(join(worker.folder, name), text)
}

export const containerdOf = ({ folder }: WorkerMachine): ComponentCommand => [
  'containerd',
  `--config=${folder}/containerd.toml`,
]

export const kubeletOf = ({ name, address, folder }: WorkerMachine): ComponentCommand => [
  'kubelet',
  `--kubeconfig=${join(folder, '../kubeconfig')}`,
  `--config=${folder}/kubelet.json`,
  `--node-ip=${address}`,
  `--hostname-override=${name}`,
]

const containerdSettings = (worker: WorkerMachine): string => `version = 2
root = "${worker.folder}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[grpc]
address = "${socketOf(worker)}"
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${pauseImage}"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${cniFolder}"
conf_dir = "${worker.folder}"
`

const network = ({ podAddresses: [rangeStart, rangeEnd] }: WorkerMachine): object => ({
  cniVersion: '1.0.0',
  name: 'pods',
  plugins: [
    {
      type: 'bridge',
      bridge: 'cni0',
      ipMasq: false,
      ipam: {
        type: 'host-local',
        subnet: '10.244.0.0/24',
        rangeStart,
        rangeEnd,
        gateway: hostAddress,
        routes: [{ dst: '10.96.0.0/16' }],
      },
    },
  ],
})

const kubeletSettings = (worker: WorkerMachine): object => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  featureGates: { KubeletInUserNamespace: true },
  containerRuntimeEndpoint: `unix://${socketOf(worker)}`,
  cgroupDriver: 'cgroupfs',
  cgroupsPerQOS: false,
  enforceNodeAllocatable: [],
  evictionHard: { 'memory.available': '0%', 'nodefs.available': '0%', 'imagefs.available': '0%' },
  imageGCHighThresholdPercent: 100,
  failSwapOn: false,
  makeIPTablesUtilChains: false,
  resolvConf: '',
  clusterDNS: [hostAddress],
  clusterDomain: 'cluster.local',
  volumePluginDir: `${worker.folder}/plugins`,
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
})
