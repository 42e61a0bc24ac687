import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { findFreePorts } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { vi } from 'vitest'
import { etcd, startEtcd } from './etcd.ts'
import { program, startProgram } from './program.ts'

const apiServer = program('The API server of Kubernetes', 'kube-apiserver')
const scheduler = program('The scheduler of Kubernetes', 'kube-scheduler')
const kubectl = program('kubectl', 'kubectl')

/** Why tests with Kubernetes are skipped. */
export const noKubernetes = etcd.skip ?? apiServer.skip ?? scheduler.skip ?? kubectl.skip

export interface Kubernetes extends AsyncDisposable {
  /** Runs a command in a shell whose kubectl uses this cluster. @returns what it prints, warnings included. */
  run(command: string): Promise<string>
  /** Starts the scheduler, which assigns pods to the objects of machines. */
  startScheduler(): Promise<AsyncDisposable>
}

/** Starts a cluster on 127.0.0.1 that validates and stores objects. It has no nodes and no controllers. Commands run in the folder `cwd`. */
export const startKubernetes = async (cwd: string): Promise<Kubernetes> => {
  const store = await startEtcd()
  const [port] = await findFreePorts(1)
  const server = await startProgram(apiServer, async (folder) => {
    await writeFile(join(folder, 'tokens'), 'secret,test,test,system:masters')
    await writeFile(join(folder, 'kubeconfig'), kubeconfig(`https://127.0.0.1:${port}`, folder))
    return [
      `--etcd-servers=http://${store.address}`,
      '--bind-address=127.0.0.1',
      `--secure-port=${port}`,
      `--cert-dir=${folder}`,
      `--token-auth-file=${folder}/tokens`,
      '--authorization-mode=RBAC',
      // A webhook with a service is then called at its pods. There are none, so no request leaves this machine.
      '--enable-aggregator-routing=true',
      '--service-account-issuer=test',
      // The key of its own certificate, which the server creates.
      `--service-account-key-file=${folder}/apiserver.key`,
      `--service-account-signing-key-file=${folder}/apiserver.key`,
      // Pods need no account, which a controller would create.
      '--disable-admission-plugins=ServiceAccount',
    ]
  })
  const env = { KUBECONFIG: join(server.folder, 'kubeconfig'), KUBECACHEDIR: server.folder }
  const run = async (command: string) =>
    (await execa('bash', ['-c', command], { cwd, env, all: true, timeout: 30_000 })).all
  await vi.waitFor(() => run('kubectl get --raw /readyz'), { timeout: 120_000, interval: 500 })
  return {
    run,
    startScheduler: () =>
      startProgram(scheduler, () => [
        `--kubeconfig=${env.KUBECONFIG}`,
        '--leader-elect=false',
        '--secure-port=0',
      ]),
    [Symbol.asyncDispose]: async () => {
      await server[Symbol.asyncDispose]()
      await store[Symbol.asyncDispose]()
    },
  }
}

const kubeconfig = (server: string, folder: string): string =>
  JSON.stringify({
    clusters: [{ name: 'test', cluster: { server, 'certificate-authority': `${folder}/apiserver.crt` } }],
    users: [{ name: 'test', user: { token: 'secret' } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  })
