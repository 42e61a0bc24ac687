import { generateKeyPairSync } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { createAuthority } from '../certificates.ts'
import { auditPolicy } from './audit.ts'
import { hostAddress } from './namespaces.ts'

/** A program with its arguments. */
export type ComponentCommand = readonly [program: string, ...args: string[]]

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
    'audit.json': JSON.stringify(auditPolicy),
    Corefile: corefile(folder),
  }
  for (const [name, text] of Object.entries(files)) await writeFile(join(folder, name), text, { mode: 0o600 })
}

/** What must answer before the other components start. */
export const firstComponents = (folder: string): readonly ComponentCommand[] => [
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
    `--audit-policy-file=${folder}/audit.json`,
    `--audit-log-path=${folder}/audit.log`,
  ],
]

export const laterComponents = (
  folder: string,
  hasControllerAccounts: boolean,
): readonly ComponentCommand[] => {
  const kubeconfig = `--kubeconfig=${folder}/kubeconfig`
  const alone = ['--leader-elect=false', '--secure-port=0']
  return [
    [
      'kube-controller-manager',
      kubeconfig,
      ...alone,
      `--root-ca-file=${folder}/ca.crt`,
      `--service-account-private-key-file=${folder}/accounts.key`,
      // Webhooks then see which controller asks, as in most clusters.
      `--use-service-account-credentials=${hasControllerAccounts}`,
      `--flex-volume-plugin-dir=${folder}/plugins`,
    ],
    ['kube-scheduler', kubeconfig, ...alone],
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
