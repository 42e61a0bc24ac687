import type { Developer } from '@restate-preflight/local-cluster'
import { within } from '@restate-preflight/local-cluster/harness'
import type { World } from './handlers.ts'
import { type Case, isWorkflow, secret } from './programs.ts'

/** A case with its open call. */
export interface Opened extends Case {
  readonly id: string
}

interface Row {
  readonly id: string
  readonly status: string
  readonly journal_size: number
  readonly completion_result?: string
  readonly completion_failure?: string
}

/** Starts a call of each case, and brings it to its hold. */
export const openCalls = async (
  developer: Developer,
  ingressUrl: string,
  cases: readonly Case[],
  worlds: readonly World[],
): Promise<readonly Opened[]> => {
  const started: Opened[] = []
  for (const one of cases) started.push({ ...one, id: await start(ingressUrl, one) })
  const atRest = async (calls: readonly Opened[], hasArrived: (call: Opened) => boolean) => {
    const late = async () => {
      const rows = await rowsOf(developer, calls)
      return calls.filter(
        (call) => !hasArrived(call) || !['suspended', 'paused'].includes(rows.get(call.id)?.status ?? ''),
      )
    }
    if (!(await within(180_000, async () => (await late()).length === 0)))
      throw new Error(`Not at their holds: ${JSON.stringify(await late())}`)
  }
  const isHolding = ({ service }: Opened) => worlds.some(({ holding }) => holding.has(service))
  await atRest(started, (call) => isHolding(call) || worlds.some(({ waiting }) => waiting.has(call.service)))
  const opened: Opened[] = []
  for (const call of started) {
    if (call.hold === 'canceled') await developer.admin('PATCH', `/invocations/${call.id}/cancel`)
    opened.push(call.hold.startsWith('restarted') ? { ...call, id: await restart(developer, call) } : call)
  }
  await atRest(opened, isHolding)
  return opened
}

const start = async (ingressUrl: string, { service }: Case): Promise<string> => {
  const response = await fetch(`${ingressUrl}/${service}/${secret}/run/send`, {
    method: 'POST',
    headers: {
      'content-type': 'application/json',
      ...(isWorkflow(service) ? {} : { 'idempotency-key': secret }),
    },
    body: JSON.stringify(secret),
    signal: AbortSignal.timeout(60_000),
  })
  if (!response.ok) throw new Error(`${service}: ${await response.text()}`)
  return ((await response.json()) as { readonly invocationId: string }).invocationId
}

/** The last entry is the run that holds the call. */
const restart = async (developer: Developer, call: Opened): Promise<string> => {
  const size = (await rowsOf(developer, [call])).get(call.id)?.journal_size ?? 0
  await developer.admin('PATCH', `/invocations/${call.id}/kill`)
  const from = call.hold === 'restarted' ? size - 2 : 0
  const response = await developer.admin(
    'PATCH',
    `/invocations/${call.id}/restart-as-new?from=${from}&deployment=keep`,
  )
  return (response as { readonly new_invocation_id: string }).new_invocation_id
}

/** The status and the length of each journal. */
export const rowsOf = async (
  developer: Developer,
  calls: readonly Opened[],
): Promise<ReadonlyMap<string, Row>> => {
  const ids = calls.map(({ id }) => `'${id}'`).join(', ')
  const rows = await developer.sql<Row>(
    `SELECT id, status, journal_size, completion_result, completion_failure FROM sys_invocation_status WHERE id IN (${ids}) ORDER BY id`,
  )
  return new Map(rows.map((row) => [row.id, row]))
}

/** A call that is suspended for this long after its release waits for something that never comes. */
const quietMs = 3_000

/** Moves each call to the deployment with its new code, releases it, and returns how it ends: `success`, its error, `paused` or `suspended`. */
export const resumeCalls = async (
  developer: Developer,
  calls: readonly (Opened & { readonly target: string })[],
  worlds: readonly World[],
): Promise<ReadonlyMap<string, string>> => {
  for (const { id, target } of calls)
    await developer.admin('PATCH', `/invocations/${id}/resume?deployment=${target}`)
  for (const awakeable of worlds.flatMap(({ holding }) => [...holding.values()]))
    if (awakeable !== null) await developer.call(`restate/awakeables/${awakeable}/resolve`, secret)
  let [rows, last, sinceMs] = [await rowsOf(developer, calls), '', 0]
  const hasSettled = await within(180_000, async () => {
    rows = await rowsOf(developer, calls)
    const text = JSON.stringify([...rows.values()])
    if (text !== last) [last, sinceMs] = [text, performance.now()]
    return !text.includes('"invoked"') && performance.now() - sinceMs > quietMs
  })
  if (!hasSettled) throw new Error(`The calls do not settle: ${last}`)
  return new Map(
    [...rows].map(([id, row]) => [id, row.completion_failure ?? row.completion_result ?? row.status]),
  )
}
