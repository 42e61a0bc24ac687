import { drive, type DriveInput } from '@restate-preflight/engine/parts'
import type { VerifyProgress } from './find-release.ts'
import type { ReleaseResult } from './judge-release.ts'
import type { SmokeTestRun } from './verify-report.ts'
import { type Kept, watching } from './watching.ts'

/** A command that calls the new code. */
export interface SmokeTest {
  /** Its name in the report. */
  readonly program: string
  /** Returns the exit code. It ends soon after `stop` fires, and rejects if the command cannot start. */
  run(stop: AbortSignal): Promise<number>
}

/** A result, and how the command has ended if it was run. */
export interface SmokeResult extends ReleaseResult {
  readonly smokeRun?: Pick<SmokeTestRun, 'status' | 'exitCode'>
}

/** Watches the calls before, during and after the command. The command is stopped if the run ends first. */
export const watchSmokeTest = async (
  test: SmokeTest,
  kept: Kept,
  input: DriveInput<VerifyProgress>,
): Promise<SmokeResult> => {
  const { program } = test
  const before = await drive(watching({ ...kept, smoke: { program } }), input)
  const { smoke } = before
  if (smoke?.startedAt === undefined || before.last.waitsFor === null || input.signal.aborted)
    return withNote(before.last, `${program} was not run.`)

  const [stop, ended] = [new AbortController(), new AbortController()]
  const running = test
    .run(stop.signal)
    .then((code) => (stop.signal.aborted || input.signal.aborted ? undefined : code))
    .finally(() => ended.abort())
  // Progress would mix with the output of the command.
  const meanwhile = drive(watching(before), {
    ...input,
    signal: AbortSignal.any([input.signal, ended.signal]),
    onProgress: undefined,
  }).finally(() => stop.abort())
  await Promise.allSettled([running, meanwhile])
  const [exitCode, during] = [await running, await meanwhile]
  if (exitCode === undefined)
    return {
      ...withNote(during.last, `${program} was stopped.`),
      smokeRun: { status: 'stopped', exitCode: null },
    }

  const { last } = await drive(watching({ ...during, smoke: { ...smoke, exitCode } }), input)
  return { ...last, smokeRun: { status: exitCode === 0 ? 'succeeded' : 'failed', exitCode } }
}

const withNote = (result: ReleaseResult, note: string): ReleaseResult => ({
  ...result,
  notes: [note, ...result.notes],
})
