import { mkdir, readdir, readFile, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { cliPath } from '@restate-preflight/local-cluster/harness'
import type { Kubernetes } from '@restate-preflight/local-cluster/kubernetes'
import { execa, type ResultPromise } from 'execa'

export const root = join(import.meta.dirname, '../../..')
export const namespace = 'restate'
export const podNames = ['restate-0', 'restate-1', 'restate-2'] as const
/** Selects the pods of Restate, whose own labels differ between its chart and its operator. */
export const podLabel = 'statefulset.kubernetes.io/pod-name'
export const partitions = 8

/** The Kubernetes of the proof, as a user with a checkout and the installed command sees it. */
export interface Stage {
  readonly kubernetes: Kubernetes
  /** The working directory of `shell`. */
  readonly cwd: string
  /** Runs kubectl in the namespace of Restate. */
  kubectl(...args: readonly string[]): Promise<string>
  /** Runs commands in Bash, which ends at the first one that fails. */
  shell(commands: string): ResultPromise<{ all: true }>
  /** Runs restate-preflight as a pod next to Restate would, without the API of Kubernetes. Does not reject. */
  preflight(...args: readonly string[]): Promise<{ readonly exitCode?: number; readonly all: string }>
}

export const stageOn = async (kubernetes: Kubernetes): Promise<Stage> => {
  const cwd = join(kubernetes.folder, `user-${process.pid}`)
  const command = join(cwd, 'restate-preflight')
  const recipes = join(root, 'docs/examples/recipes')
  await mkdir(cwd)
  await symlink(cliPath, command)
  await symlink(join(root, 'charts'), join(cwd, 'charts'))
  for (const name of await readdir(recipes)) await symlink(join(recipes, name), join(cwd, name))
  const run = execa({
    cwd,
    env: { ...kubernetes.env, HOME: cwd, PATH: `${cwd}:${process.env['PATH']}` },
    timeout: 900_000,
  })
  return {
    kubernetes,
    cwd,
    kubectl: (...args) => kubernetes.kubectl('-n', namespace, ...args),
    shell: (commands) => run('bash', ['-ec', commands], { all: true }),
    preflight: (...args) =>
      run(command, [...args, '--address', 'http://restate-cluster:5122'], {
        env: { LOCALDOMAIN: `${namespace}.svc.cluster.local` },
        reject: false,
        all: true,
      }),
  }
}

export const announce = (title: string): void =>
  console.log(`[${process.uptime().toFixed(0).padStart(4)} s] ${title}`)

/** The last lines of each replica, or why there are none. */
export const guardLog = (stage: Stage): Promise<string> =>
  stage.kubectl('logs', '-l', 'app.kubernetes.io/component=guard', '--prefix', '--tail=10').catch(String)

/** The name at which this process reaches a pod of Restate. */
export const hostOf = (pod: string): string => `${pod}.restate-cluster.${namespace}.svc.cluster.local`

/** The code blocks below a heading of a how-to guide, up to the next heading. */
export const blocksOf = async (page: string, heading: string): Promise<readonly [string, ...string[]]> => {
  const text = await readFile(join(root, 'docs/how-to', page), 'utf8')
  const section = text.split(/^##+ /m).find((part) => part.startsWith(`${heading}\n`)) ?? ''
  const [first, ...others] = Array.from(section.matchAll(/```\w+\n(.*?)```/gs), ([, block = '']) => block)
  if (first === undefined) throw new Error(`${page} has no code below "${heading}"`)
  return [first, ...others]
}
