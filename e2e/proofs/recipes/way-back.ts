import { developerAt } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import { type Pipeline, runShell, smokeTestOf } from './guide.ts'

/** What the server shows after a rollback. */
export interface WayBack {
  /** Whether the script has left calls, and was then run with `--move-all`. */
  readonly hasMovedAll: boolean
  /** The last exit codes of the script, and of `verify` for the previous code. */
  readonly scriptCode: number | undefined
  readonly verifyCode: number | undefined
  /** The calls that have not succeeded, except for those that the bug has ended. */
  readonly lostCalls: number
  /** The healthy calls that were paused. */
  readonly disturbedCalls: number
  /** The time from the broken registration until a later call has succeeded on the previous deployment. */
  readonly recoverySeconds: number | undefined
  readonly output: string
}

/** A broken release, after its recipe. */
export interface Broken {
  /** Deploys the previous code as advised, and returns its address; empty if it still runs. */
  readonly restore: () => Promise<string>
  /** Whether calls get stuck after a step. The previous code has the same steps as their journals. */
  readonly failsAfterStep: boolean
  /** Whether a call without an error may have met the bug. */
  readonly mayHang: (id: string) => boolean
}

/** Runs the script, for the second time if the recipe has run it, and verifies the previous code. */
export const goBack = async (
  pipeline: Pipeline,
  { restore, failsAfterStep, mayHang }: Broken,
): Promise<WayBack> => {
  const { service, uri, node } = pipeline
  const developer = developerAt(node)
  const since = new Date().toISOString()
  const address = await restore()
  const first = await runShell(`sh rollback.sh ${address} --yes --force`, pipeline)
  const hasMovedAll = failsAfterStep && first.exitCode === 1
  const script = hasMovedAll ? await runShell(`sh rollback.sh ${address} --move-all`, pipeline) : first
  const flags = address === uri ? ` --since ${since} --overlap 10s` : ''
  const verify = await runShell(
    `restate-preflight verify ${service}${flags}${smokeTestOf(pipeline)}`,
    pipeline,
  )

  const calls = `sys_invocation_status c WHERE target_service_name = '${service}' AND c.created_at < '${new Date().toISOString()}'`
  const lost = () =>
    developer.sql(
      `SELECT id FROM ${calls} AND (status <> 'completed' OR completion_failure NOT LIKE '%no price%')`,
    )
  await within(20_000, async () => (await lost()).length === 0, 2_000)
  const having = (type: string): string => `(SELECT id FROM sys_journal_events WHERE event_type = '${type}')`
  const paused = await developer.sql<{ readonly id: string }>(
    `SELECT id FROM ${calls} AND id IN ${having('Paused')} AND id NOT IN ${having('TransientError')}`,
  )
  const [{ ms } = {}] = await developer.sql<{ readonly ms?: number }>(
    `SELECT min(CAST(completed_at AS BIGINT) - CAST(d.created_at AS BIGINT)) AS ms FROM sys_deployment d, ${calls}
      AND endpoint = '${uri}/' AND c.created_at > d.created_at + INTERVAL '1 second' AND pinned_deployment_id <> d.id AND completion_result = 'success'`,
  )
  return {
    hasMovedAll,
    scriptCode: script.exitCode,
    verifyCode: verify.exitCode,
    lostCalls: (await lost()).length,
    disturbedCalls: paused.filter(({ id }) => !mayHang(id)).length,
    recoverySeconds:
      ms === undefined || address !== '' || pipeline.hasSmokeTest ? undefined : Math.round(ms / 1_000),
    output: `${script.output}\n${verify.output}`,
  }
}
