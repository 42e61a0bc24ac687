import type { Developer } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import type { Operation, Settings } from './changes.ts'
import type { Load } from './load.ts'
import type { Stage } from './stage.ts'

/** What has followed from an operation. */
export interface Harm {
  /** What has happened to calls, and what else. */
  readonly toCalls: readonly string[]
  readonly other: readonly string[]
}

/** Really does an operation, and returns why Restate has refused it, or null. */
export const refusalOf = async ({ developer }: Stage, operation: Operation): Promise<string | null> => {
  try {
    if (operation.step === 'remove') await developer.remove(operation.id)
    else await developer.register(operation.version, { force: operation.force ?? false })
    return null
  } catch (error) {
    return `Restate refused it (${/META\d+/.exec(String(error))?.[0] ?? String(error)})`
  }
}

/** The harm after an operation, after which the version with the label `wanted` should serve. This uses nothing of restate-preflight. */
export const harmOf = async (
  stage: Stage,
  load: Load,
  wanted: unknown,
  settings: Settings = {},
): Promise<Harm> => {
  const { developer } = stage
  await stage.release()
  const serves = await within(3_000, async () => (await stage.serving()) === wanted)
  return {
    toCalls: (await Promise.all([load.harm(), stuckCalls(developer)])).flat(),
    other: [
      ...(serves ? [] : ['new calls do not run on the intended version']),
      ...(await orphanedSubscriptions(developer)),
      ...(await lostSettings(developer, settings)),
    ],
  }
}

/** The handlers that the load does not call. */
const isStaged = "target_handler_name IN ('hold', 'think', 'expire')"

/** Waits until the staged calls that are open now have ended, or until one of them is paused or has an error. */
const stuckCalls = async (developer: Developer): Promise<readonly string[]> => {
  const open = await openCalls(developer)
  if (open.length === 0) return []
  const ids = open.map((id) => `'${id}'`).join(', ')
  let left: readonly { readonly is_failing: boolean }[] = []
  await within(60_000, async () => {
    left = await developer.sql(`
      SELECT status = 'paused' OR e.id IS NOT NULL AS is_failing FROM sys_invocation i
      LEFT JOIN (SELECT DISTINCT id FROM sys_journal_events WHERE event_type = 'TransientError') e ON e.id = i.id
      WHERE i.id IN (${ids}) AND status <> 'completed'`)
    return left.length === 0 || left.some((call) => call.is_failing)
  })
  return left.length === 0 ? [] : ['calls are stuck']
}

const openCalls = async (developer: Developer): Promise<readonly string[]> =>
  (
    await developer.sql<{ readonly id: string }>(
      `SELECT id FROM sys_invocation WHERE status <> 'completed' AND ${isStaged}`,
    )
  ).map(({ id }) => id)

const subscriptionsOf = async (developer: Developer) =>
  ((await developer.admin('GET', '/subscriptions')) as { subscriptions: { id: string; sink: string }[] })
    .subscriptions

/** There is no broker, so the harm is that Restate no longer knows the handler. */
const orphanedSubscriptions = async (developer: Developer): Promise<readonly string[]> => {
  const harm: string[] = []
  for (const { sink } of await subscriptionsOf(developer)) {
    const [service, handler] = sink.replace('service://', '').split('/')
    await developer
      .admin('GET', `/services/${service}/handlers/${handler}`)
      .catch(() => harm.push(`${sink} of a subscription is gone`))
  }
  return harm
}

const lostSettings = async (developer: Developer, settings: Settings) => {
  const harm: string[] = []
  for (const [service, set] of Object.entries(settings)) {
    const now = (await developer.admin('GET', `/services/${service}`)) as Record<string, unknown>
    for (const [name, value] of Object.entries(set))
      if (now[name] !== value) harm.push(`${name} of ${service} is ${String(now[name])}`)
  }
  return harm
}

/** Removes the subscriptions, and kills the open calls except the youngest of the load. */
export const cleanUp = async ({ developer }: Stage): Promise<void> => {
  for (const { id } of await subscriptionsOf(developer))
    await developer.admin('DELETE', `/subscriptions/${id}`)
  const calls = await developer.sql<{ readonly id: string }>(
    `SELECT id FROM sys_invocation WHERE status <> 'completed' AND (${isStaged} OR status = 'paused' OR created_at < now() - INTERVAL '2 seconds')`,
  )
  // A call may have ended since the query.
  for (const { id } of calls) await developer.admin('PATCH', `/invocations/${id}/kill`).catch(() => undefined)
}
