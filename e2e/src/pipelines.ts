import { readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { restateBinary } from '@restate-preflight/local-cluster'
import { execa } from 'execa'
import { inject } from 'vitest'
import { parse } from 'yaml'
import { type ActionRun, readAction, repository, runAction } from './action-runner.ts'
import { binary } from './preflight.ts'

/** The two ways in which a pipeline deploys a service. */
interface Pipelines {
  /** Runs the action after its installation. */
  readonly runWith: (inputs: Readonly<Record<string, string>>) => Promise<ActionRun>
  /** The exit code of a job of the GitLab recipe. */
  readonly gitlabJob: (name: string, serviceUrl: string, token?: string) => Promise<number | undefined>
}

/** Pipelines that reach this Admin API with this token. */
export const pipelinesFor = (adminUrl: () => string, token: string): Pipelines => ({
  runWith: async (inputs) =>
    runAction(
      await readAction(),
      { 'admin-url': adminUrl(), 'admin-token': token, ...inputs },
      inject('installation'),
      {
        done: new Map([['install', new Map([['folder', inject('installation')]])]]),
      },
    ),
  gitlabJob: async (name, SERVICE_URL, RESTATE_AUTH_TOKEN = token) => {
    const recipe = await readFile(join(repository, 'docs/examples/recipes/gitlab-ci-service.yml'), 'utf8')
    const jobs = parse(recipe) as Readonly<Record<string, { readonly script: readonly [string] }>>
    const script = (jobs[name]?.script[0] ?? 'false').replaceAll(
      /npx --yes (--package \S+\.tgz |--package @restatedev\/restate -- |@restatedev\/)/g,
      '',
    )
    const PATH = `${dirname(binary())}:${dirname(restateBinary())}:${process.env['PATH']}`
    const env = { PATH, RESTATE_ADMIN_URL: adminUrl(), RESTATE_AUTH_TOKEN, SERVICE_URL }
    // GitLab ends a job at the first command that fails.
    return (await execa('sh', ['-ec', script], { cwd: inject('installation'), env, reject: false })).exitCode
  },
})
