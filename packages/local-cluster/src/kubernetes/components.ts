import { generateKeyPairSync } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority } from '../certificates.ts'
import { cniFolder, hostAddress } from './namespaces.ts'

/** A program with its arguments. */
export type Component = readonly [program: string, ...args: string[]]

export const nodeName = 'worker-1'
export const pauseImage = 'local.test/pause:1'
export const containerdSocket = '/run/containerd/containerd.sock'
export const apiPort = 6443

const token = 'admin'

/** Writes the files of the components into a folder. All of them use the same administrator. */
export const writeSettings = async (folder: string): Promise<void> => {
  const authority = createAuthority()
  const { cert, key } = authority.issue({ name: 'kubernetes', hosts: [hostAddress, '10.96.0.1'] })
  const files = {
    'ca.crt': authority.cert,
    'server.crt': cert,
    'server.key': key,
    'accounts.key': generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({
      type: 'sec1',
      format: 'pem',
    }),
    tokens: `${token},admin,admin,system:masters`,
    kubeconfig: JSON.stringify(kubeconfig(folder)),
    'containerd.toml': containerdSettings(folder),
    '10-bridge.conflist': JSON.stringify(network),
    'kubelet.json': JSON.stringify(kubeletSettings(folder)),
    Corefile: corefile(folder),
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text, { mode: 0o600 })
}

/** What must answer before the other components start. */
export const firstComponents = (folder: string): readonly Component[] => [
  ['containerd', `--config=${folder}/containerd.toml`],
  ['etcd', '--data-dir=/var/lib/etcd'],
  [
    'kube-apiserver',
    '--etcd-servers=http://127.0.0.1:2379',
    `--bind-address=${hostAddress}`,
    `--advertise-address=${hostAddress}`,
    `--secure-port=${apiPort}`,
    `--tls-cert-file=${folder}/server.crt`,
    `--tls-private-key-file=${folder}/server.key`,
    `--token-auth-file=${folder}/tokens`,
    '--authorization-mode=RBAC',
    '--service-account-issuer=test',
    `--service-account-key-file=${folder}/accounts.key`,
    `--service-account-signing-key-file=${folder}/accounts.key`,
    '--service-cluster-ip-range=10.96.0.0/16',
    '--kubelet-preferred-address-types=InternalIP',
    // There is no kube-proxy, so webhooks are called at the addresses of their pods.
    '--enable-aggregator-routing=true',
  ],
]

export const laterComponents = (folder: string): readonly Component[] => {
  const kubeconfig = `--kubeconfig=${folder}/kubeconfig`
  const alone = ['--leader-elect=false', '--secure-port=0']
  return [
    [
      'kube-controller-manager',
      kubeconfig,
      ...alone,
      `--root-ca-file=${folder}/ca.crt`,
      `--service-account-private-key-file=${folder}/accounts.key`,
      // Webhooks then see which controller asks, as in other clusters.
      '--use-service-account-credentials',
      `--flex-volume-plugin-dir=${folder}/plugins`,
      // On a busy machine, the node must not count as lost.
      '--node-monitor-grace-period=5m',
    ],
    ['kube-scheduler', kubeconfig, ...alone],
    [
      'kubelet',
      kubeconfig,
      `--config=${folder}/kubelet.json`,
      `--node-ip=${hostAddress}`,
      `--hostname-override=${nodeName}`,
    ],
    ['coredns', '-conf', `${folder}/Corefile`],
  ]
}

const kubeconfig = (folder: string): object => ({
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [
    {
      name: 'test',
      cluster: { server: `https://${hostAddress}:${apiPort}`, 'certificate-authority': `${folder}/ca.crt` },
    },
  ],
  users: [{ name: 'test', user: { token } }],
  contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
  'current-context': 'test',
})

const containerdSettings = (folder: string): string => `version = 2
root = "${folder}/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "${pauseImage}"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
[plugins."io.containerd.grpc.v1.cri".cni]
bin_dir = "${cniFolder}"
conf_dir = "${folder}"
`

const network = {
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
        gateway: hostAddress,
        routes: [{ dst: '10.96.0.0/16' }],
      },
    },
  ],
}

const kubeletSettings = (folder: string): object => ({
  apiVersion: 'kubelet.config.k8s.io/v1beta1',
  kind: 'KubeletConfiguration',
  featureGates: { KubeletInUserNamespace: true },
  containerRuntimeEndpoint: `unix://${containerdSocket}`,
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
  volumePluginDir: `${folder}/plugins`,
  authentication: { anonymous: { enabled: true }, webhook: { enabled: false } },
  authorization: { mode: 'AlwaysAllow' },
})

/** Pods ask at the bridge, and this process at 127.0.0.1. Other names do not exist: an error instead would make lookups inconclusive. */
const corefile = (folder: string): string => `cluster.local {
  bind ${hostAddress} 127.0.0.1
  kubernetes {
    kubeconfig ${folder}/kubeconfig test
    ttl 1
  }
}
. {
  bind ${hostAddress} 127.0.0.1
  template ANY ANY {
    rcode NXDOMAIN
  }
}
`
