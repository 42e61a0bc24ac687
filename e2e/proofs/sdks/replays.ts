import { buffer } from 'node:stream/consumers'
import { controlTypes, decodeError, framesIn } from '@restate-preflight/cluster/replay'
import type { ReplayGroup, ReplayReport } from '@restate-preflight/deployments'
import { serveEndpoint } from '@restate-preflight/local-cluster'
import { exchange, type Revision } from './revisions.ts'
import { type Findings, settle, type Stage } from './stage.ts'

/** The steps of the old and of the new code. A call stays open at `promise`, `awakeable` or `blocked`. */
const programs = [
  'a set promise b|a set promise b',
  'get a sleep call blocked b|get a sleep call blocked b',
  'a get awakeable|a get awakeable',
  'a set awakeable|a set awakeable',
  'a sleep awakeable|a sleep awakeable',
  'a call awakeable|a call awakeable',
  'awakeable a blocked|awakeable a blocked',
  'a promise|a promise b',
  'a awakeable|a b',
  'a awakeable|a get',
  'a awakeable|a',
  'a promise|b promise',
  'a blocked|a b blocked',
  'a b promise|a promise',
  'a sleep blocked|sleep a blocked',
  'a promise|get a promise',
  'get a promise|a promise',
  'a call promise|a set promise',
  'a b promise|a awakeable b promise',
  'a blocked|a awakeable blocked',
  'a blocked|a',
  'a blocked|throw',
  'a blocked|a fail',
  'a awakeable|a throw',
  'a awakeable|a fail',
]

/** The first message with which the new code has responded to each whole journal. */
export type RecordedAnswers = Readonly<Record<string, object>>

/** Replays open calls on their old and on their new code, and then resumes them on the new code. */
export const proveReplays = async (
  stage: Stage,
): Promise<Findings & { readonly recorded: RecordedAnswers }> => {
  const calls = []
  for (const [key, program] of programs.entries())
    calls.push({ key, program, id: await stage.send(`Flow/${key}/run`, { input: program }) })
  const cancel = (id: string) => stage.admin('PATCH', `/invocations/${id}/cancel`)
  await settle(stage)
  for (const { id, program } of calls) if (program.startsWith('awakeable')) await cancel(id)
  const states = await settle(stage)
  if (stage.before.count('step') === 0 || stage.before.count('caught') > 0)
    throw new Error(
      `Ordinary attempts must print their steps, and must not reach the error handler. The calls are: ${[...new Set(states.values())].join('; ')}`,
    )

  const [unchanged, changed] = [await replayOn(stage, stage.before), await replayOn(stage, stage.after)]
  const target = await stage.register(stage.after)
  for (const { id, key, program } of calls) {
    await stage.admin('PATCH', `/invocations/${id}/resume?deployment=${target}`)
    await (program.endsWith('awakeable') ? cancel(id) : stage.call(`Flow/${key}/approve`, 'yes'))
  }
  const ends = await settle(stage)

  const results = calls.map(({ id, program }) => ({ program, end: ends.get(id), ...changed.groups.get(id) }))
  const mistakes = results.filter(
    ({ end, verdict }) => verdict !== (end === 'success' ? 'fits' : 'does-not-fit'),
  )
  const reported = calls.filter(({ id }) => unchanged.groups.get(id)?.verdict !== 'fits')
  const executed = unchanged.executed + changed.executed
  const harmful = [
    ...(executed > 0 ? [`replays executed ${executed} steps`] : []),
    ...(unchanged.caught > 0
      ? [`unchanged code handled ${unchanged.caught} errors that no retry causes`]
      : []),
    ...mistakes.flatMap(({ program, verdict, end }) =>
      verdict === 'fits' ? `${program} fits, and then is ${end}` : [],
    ),
  ]
  const wrong = [
    ...reported.map(({ id, program }) => `${program}, on its old code: ${unchanged.groups.get(id)?.reason}`),
    ...mistakes.flatMap(({ program, verdict, reason, end }) =>
      verdict === 'fits' ? [] : `${program}: ${reason}; resumed: ${end}`,
    ),
  ]
  const { isListed } = unchanged
  const ifUnlisted =
    harmful.length + wrong.length === 0 ? ['replays are right, but this version is not listed'] : []
  return {
    recorded: Object.fromEntries(calls.map(({ id, program }) => [program, changed.answers.get(id) ?? {}])),
    cells: {
      listed: isListed ? 'yes' : 'no',
      'right verdicts': `${calls.length - mistakes.length} of ${calls.length}`,
      'unchanged, but reported': reported.length,
      'steps executed': executed,
      'error handlers run': unchanged.caught,
    },
    harmful: isListed ? harmful : [],
    wrong: isListed ? wrong : ifUnlisted,
  }
}

interface Replay {
  readonly isListed: boolean
  readonly groups: ReadonlyMap<string, ReplayGroup>
  readonly answers: ReadonlyMap<string, object>
  readonly executed: number
  readonly caught: number
}

/** A proxy gives the code an unregistered address, and records its answers. No real call runs meanwhile. */
const replayOn = async (stage: Stage, code: Revision): Promise<Replay> => {
  const answers = new Map<string, object>()
  await using copy = await serveEndpoint((request, response) => {
    const id = String(request.headers['x-restate-invocation-id'])
    void buffer(request)
      .then((sent) => exchange(code.uri, request.headers, sent))
      .then(({ headers: { ':status': status, ...headers }, body }) => {
        if (request.method === 'POST' && !answers.has(id)) answers.set(id, firstMessage(body))
        return response.writeHead(Number(status), headers).end(body)
      })
      .catch(() => response.writeHead(502).end())
  })
  const [steps, caught] = [code.count('step'), code.count('caught')]
  const report = await stage.ask<ReplayReport>(
    'replay',
    copy.uri,
    '--service',
    'Flow',
    '--risk-executing-steps',
  )
  if (report.error !== null) throw new Error(report.error.message)
  return {
    isListed: report.noStepExecuted !== null,
    groups: new Map(report.groups.flatMap((group) => group.calls.map((id) => [id, group] as const))),
    answers,
    executed: code.count('step') - steps,
    caught: code.count('caught') - caught,
  }
}

/** The indented lines of a stack trace are left out, because they name local files. */
const firstMessage = (body: Buffer): object => {
  const [frame] = framesIn(body)
  const type = frame?.type
  const error = frame?.type === controlTypes.error ? decodeError(frame.body) : undefined
  if (error === undefined) return { type }
  return {
    type,
    error: {
      ...error,
      _unknownFields: undefined,
      stacktrace: error.stacktrace.replaceAll(/\n[ \t].*/g, '').slice(0, 200),
    },
  }
}
