import { facts, type Snapshot, valueOf } from '@restate-preflight/core'
import { neededFacts } from '@restate-preflight/core/host'
import { abortCause, reportSchemaVersion, signalExitCode } from '@restate-preflight/engine'
import {
  checksOfStep,
  type Decide,
  done,
  drive,
  type DriveInput,
  everyRunReads,
  exitCodeByAnswer,
  fullRequest,
  operatorNotes,
  repeatUntil,
} from '@restate-preflight/engine/parts'
import { checksOfRegistry } from './custom-checks.ts'
import type { CanIDeploymentReport } from './deployment-report.ts'
import { judgeRegister } from './judge-register.ts'
import { judgeRemoval, type RemovalQuestion } from './judge-removal.ts'
import type { RegisterQuestion } from './register-situation.ts'
import type { DeploymentAnswer } from './ruling.ts'

export type DeploymentQuestion = RegisterQuestion | RemovalQuestion

/** The source must add the one of `deploymentFacts` that the question needs. */
export interface CanIDeploymentInput extends DriveInput<Blocked> {
  readonly tool: CanIDeploymentReport['tool']
  readonly question: DeploymentQuestion
  /** How long to wait until the answer is yes, in milliseconds. Default 0. */
  readonly waitMs?: number | undefined
}

/** Why the answer is not yes, and the milliseconds that are left to wait. */
interface Blocked {
  readonly because: string
  readonly leftMs: number
}

/**
 * Whether a deployment can be registered or removed.
 * @throws PreflightError RP1052 if the deployment to remove is not registered.
 */
export const canIDeployment = async (input: CanIDeploymentInput): Promise<CanIDeploymentReport> => {
  const { tool, question, signal, clock, waitMs = 0 } = input
  const { judged, snapshot } = await drive(
    repeatUntil<DeploymentAttempt, Blocked>({
      attempt: (previous) => asking(question, previous?.result),
      isDone: (asked) => asked.judged.answer === 'yes',
      untilMs: clock.now() + waitMs,
      progressOf: (asked, { leftMs }) => ({ because: asked.judged.because, leftMs }),
    }),
    input,
  )
  const api = valueOf(snapshot, facts.adminApi)
  return {
    schemaVersion: reportSchemaVersion,
    tool,
    step: question.step,
    deployment: judged.deployment,
    run: { adminUrl: api?.address ?? snapshot.adminUrl ?? null },
    cluster: { versions: api === undefined ? [] : [api.version] },
    takenAt: snapshot.endedAt,
    answer: judged.answer,
    rule: judged.rule,
    exitCode: signalExitCode(abortCause(signal)) ?? exitCodeByAnswer[judged.answer],
    because: judged.because,
    blockers: judged.blockers,
    accepted: judged.accepted,
    notes: [...judged.notes, ...(question.step === 'register' ? operatorNotes(snapshot) : [])],
    nextSteps: judged.nextSteps,
    unused: judged.unused,
  }
}

interface DeploymentAttempt {
  readonly judged: DeploymentAnswer
  readonly snapshot: Snapshot
}

const requestFor = (question: DeploymentQuestion) =>
  fullRequest([
    ...everyRunReads,
    facts.adminApi,
    facts.deployments,
    facts.services,
    facts.subscriptions,
    facts.invocations,
    ...neededFacts(checksOfStep(question.checks).map(({ check }) => check)),
    ...(question.step === 'register'
      ? [
          facts.outcomes,
          facts.registryViews,
          facts.settings,
          facts.storedAfter,
          ...neededFacts(checksOfRegistry(question.checks).map(({ check }) => check)),
        ]
      : []),
  ])

/** Decides on the reads of one attempt. `last` is the answer of the previous one. */
const asking =
  (question: DeploymentQuestion, last: DeploymentAttempt | undefined): Decide<DeploymentAttempt> =>
  ({ reads }, now) => {
    // A sample could miss the only caller of a handler.
    const request = {
      ...requestFor(question),
      calls: question.step === 'register' ? ('all' as const) : undefined,
    }
    const read = reads.at(-1)
    if (read === undefined) return { kind: 'read', request }
    if (last !== undefined && read.isCutShort) return done(last)
    const { snapshot } = read
    const judged =
      question.step === 'register'
        ? judgeRegister(snapshot, question)
        : judgeRemoval(snapshot, question, reads.at(-2)?.snapshot)
    return now.isAborted || judged.recheckMs === undefined
      ? done({ judged, snapshot })
      : { kind: 'read', request, atMs: now.nowMs + judged.recheckMs }
  }
