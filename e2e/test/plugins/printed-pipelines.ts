import { cp, mkdtemp, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { restateBinary } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { inject } from 'vitest'
import { parse } from 'yaml'
import { type Job, readAction, repository, runAction } from '../../src/action-runner.ts'
import { blockOf } from '../../src/guides.ts'

/** Runs the pipeline of a guide for a commit, until a step fails. The workspaces are next to the folder of the commit. */
export type PrintedPipeline = (commit: string, env: Job['env']) => Promise<Ended>

interface Ended {
  readonly exitCode: number | undefined
  readonly log: string
}

interface GithubStep {
  readonly if?: string
  readonly uses?: string
  readonly run?: string
  readonly with?: Readonly<Record<string, string>>
}

/** The workspace is empty until a step checks the commit out. */
export const githubPipeline: PrintedPipeline = async (commit, env) => {
  const { steps } = parse(await blockOf('use-in-github-actions', 'register:')) as {
    readonly steps: readonly GithubStep[]
  }
  const job = { cwd: await mkdtemp(`${commit}-job-`), env }
  // The only step with a condition runs after a failure.
  const usual = steps.filter((step) => step.if === undefined)
  return untilFailure(usual, async (step) => {
    if (step.run !== undefined) return shell(step.run, job)
    if (step.uses?.startsWith('actions/checkout@')) return shell(`cp -R '${commit}/.' .`, job)
    const inputs = Object.entries(step.with ?? {}).map(
      ([input, value]) =>
        [input, value.replace(/\$\{\{ env\.(\w+) \}\}/, (_, name: string) => env[name] ?? '')] as const,
    )
    const done = new Map([['install', new Map([['folder', inject('installation')]])]])
    const { exitCode, logs } = await runAction(
      await readAction(),
      Object.fromEntries(inputs),
      inject('installation'),
      { done, job },
    )
    return { exitCode, log: logs['check'] ?? '' }
  })
}

interface GitlabJob {
  readonly before_script?: readonly string[]
  readonly script: readonly string[]
  readonly artifacts?: { readonly paths: readonly string[] }
}

/** Each job gets a new checkout, and the artifacts of the jobs before it. */
export const gitlabPipeline: PrintedPipeline = async (commit, env) => {
  const recipe = await readFile(join(repository, 'docs/examples/recipes/gitlab-ci-service.yml'), 'utf8')
  const jobs = Object.values(parse(recipe) as Record<string, object>).filter(
    (one): one is GitlabJob => 'script' in one,
  )
  const artifacts = await mkdtemp(`${commit}-artifacts-`)
  return untilFailure(jobs, async (job) => {
    const cwd = await mkdtemp(`${commit}-job-`)
    for (const folder of [commit, artifacts]) await cp(folder, cwd, { recursive: true })
    const ended = await shell([...(job.before_script ?? []), ...job.script].join('\n'), { cwd, env })
    if (ended.exitCode === 0)
      for (const path of job.artifacts?.paths ?? []) await cp(join(cwd, path), join(artifacts, path))
    return ended
  })
}

/** npm needs no registry, because Restate's CLI is already installed. */
export const shell = async (script: string, { cwd, env }: Job): Promise<Ended> => {
  const { exitCode, all } = await execa(
    'sh',
    ['-ec', script.replaceAll('npx --yes @restatedev/restate', restateBinary())],
    {
      cwd,
      env: {
        ...env,
        npm_config_offline: 'true',
        npm_config_audit: 'false',
        npm_config_cache: join(cwd, '../npm-cache'),
      },
      all: true,
      reject: false,
      timeout: 300_000,
    },
  )
  return { exitCode, log: all }
}

const untilFailure = async <Step>(
  steps: readonly Step[],
  run: (step: Step) => Promise<Ended>,
): Promise<Ended> => {
  let log = ''
  for (const step of steps) {
    const ended = await run(step)
    log += `${ended.log.replaceAll(/\s+/g, ' ')}\n`
    if (ended.exitCode !== 0) return { ...ended, log }
  }
  return { exitCode: 0, log }
}
