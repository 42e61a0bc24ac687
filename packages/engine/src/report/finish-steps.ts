import type { Action, ActionText, Finding, Snapshot } from '@restate-preflight/core'
import {
  commandOf,
  keepSafeSteps,
  listEffects,
  podsIn,
  type ServerStep,
  stepsInPods,
  toAction,
} from '@restate-preflight/core/host'
import { insteadOfRestart, type RestartBan } from './restart-ban.ts'
import { withSafeRestarts } from './safe-restarts.ts'

/** A finding with all steps that its check and its clues have given. */
export interface UnfinishedFinding {
  readonly finding: Finding
  readonly steps: readonly ServerStep[]
}

/** The steps that may be printed, for each of the sorted findings. No step that stops a node or writes may be added afterwards. */
export const finishSteps = (
  all: readonly UnfinishedFinding[],
  snapshot: Snapshot,
  ban: RestartBan | null,
  beforeRestarts: readonly Action[],
): ReadonlyMap<Finding, readonly Action[]> => {
  const pods = podsIn(snapshot)
  const repairedBy = new Map<string, string>()
  const finished = new Map<Finding, readonly Action[]>()
  const checkOf = new Map<string | null, string>(all.map(({ finding }) => [finding.id, finding.check]))
  const rank = ({ finding }: UnfinishedFinding): number => Number(finding.waiver !== null)
  for (const { finding, steps } of all.toSorted((a, b) => rank(a) - rank(b))) {
    const cautious = filterSteps(steps, finding, snapshot)
    const safe =
      ban === null ? withSafeRestarts(cautious, snapshot, finding.targets) : untilFirstRisk(cautious, ban)
    const kept = safe.some(stopsNode) ? beforeRestarts.map(plainStep) : []
    for (const step of safe) {
      // The repair of a cause changes what its consequences need.
      const other = step.writes && (checkOf.get(finding.causedBy) ?? repairedBy.get(step.writes))
      if (other !== undefined) {
        kept.push(plainStep(`Solve the finding of ${other} first, and check again.`))
        continue
      }
      if (step.writes !== undefined) repairedBy.set(step.writes, finding.check)
      kept.push(withoutMark(step))
    }
    finished.set(finding, stepsInPods(kept, pods))
  }
  return finished
}

const filterSteps = (
  steps: readonly ServerStep[],
  finding: Finding,
  snapshot: Snapshot,
): readonly ServerStep[] => {
  const byAction = new Map<ActionText, ServerStep>(steps.map((step) => [step.action, step]))
  const allowed = keepSafeSteps([...byAction.keys()], snapshot, { finding })
  return allowed.map((action) => byAction.get(action) ?? plainStep(action))
}

const untilFirstRisk = (steps: readonly ServerStep[], ban: RestartBan): readonly ServerStep[] => {
  const first = steps.findIndex((step) => stopsNode(step) || (!ban.mayPass && changesKey(step, ban.keys)))
  return first < 0 ? steps : [...steps.slice(0, first), plainStep(insteadOfRestart(ban))]
}

/** This also holds for a node that does not answer: if it only hangs, it still has its memory. */
const stopsNode = ({ tasks = [] }: ServerStep): boolean =>
  tasks.some((task) => task === 'restart' || task === 'configure' || task === 'stop')

const changesKey = ({ action }: ServerStep, keys: readonly string[]): boolean =>
  listEffects(action).some(
    ({ buildsOn }) => buildsOn !== undefined && keys.some((key) => key.startsWith(buildsOn)),
  )

const plainStep = (step: ActionText): ServerStep => ({ action: toAction(step), tasks: [], nodes: undefined })

const withoutMark = (step: ServerStep): ServerStep => {
  const command = commandOf(step.action)
  return {
    ...step,
    action: toAction({ ...step.action, ...(command !== undefined && { command }), dangerous: false }),
  }
}
