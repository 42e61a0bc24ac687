import {
  type Action,
  type ActionText,
  facts,
  type Finding,
  nodeKey,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import {
  commandOf,
  keepSafeSteps,
  listEffects,
  podsIn,
  type ServerStep,
  stepsInPods,
  toAction,
} from '@restate-preflight/core/host'
import { isMetadataMember } from '@restate-preflight/core/model'
import { askBeforeRestart, canFindBans } from './ask-before-restart.ts'
import { isForbidden, type RestartAnswer } from './judge-restarts.ts'
import { insteadOfRestart, type RestartBan } from './restart-ban.ts'
import { lacksQuorum } from './restart-evidence.ts'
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
  restarts: RestartAnswer,
): ReadonlyMap<Finding, readonly Action[]> => {
  const asksFirst = restarts.answer !== 'ban' && restarts.gaps.length > 0 && canFindBans(snapshot)
  const isRisky = (step: ServerStep): boolean =>
    stopsNode(step) || (restarts.isStartUnknown && step.tasks?.includes('start') === true)
  const pods = podsIn(snapshot)
  const repairedBy = new Map<string, string>()
  const finished = new Map<Finding, readonly Action[]>()
  const checkOf = new Map<string | null, string>(all.map(({ finding }) => [finding.id, finding.check]))
  const rank = ({ finding }: UnfinishedFinding): number => Number(finding.waiver !== null)
  for (const { finding, steps } of all.toSorted((a, b) => rank(a) - rank(b))) {
    const cautious = filterSteps(steps, finding, snapshot, restarts)
    const safe = isForbidden(restarts)
      ? untilFirstRisk(cautious, restarts.ban, snapshot)
      : withSafeRestarts(cautious, snapshot, finding.targets)
    const firstRisk = asksFirst ? safe.find(isRisky) : undefined
    const kept: ServerStep[] = []
    for (const step of safe) {
      if (step === firstRisk)
        kept.push(...askBeforeRestart(step.nodes ?? listNodesOf(finding), snapshot, restarts).map(plainStep))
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

/** Undefined for a finding that is not about nodes. */
const listNodesOf = ({ targets }: Finding): readonly string[] | undefined => {
  const nodes = targets.flatMap(({ kind, id }) => (kind === 'node' ? id : []))
  return nodes.length === 0 ? undefined : nodes
}

const filterSteps = (
  steps: readonly ServerStep[],
  finding: Finding,
  snapshot: Snapshot,
  restarts: RestartAnswer,
): readonly ServerStep[] => {
  const byAction = new Map<ActionText, ServerStep>(steps.map((step) => [step.action, step]))
  const insteadOfStart = restarts.answer === 'ban' ? insteadOfRestart(restarts.ban) : undefined
  const allowed = keepSafeSteps([...byAction.keys()], snapshot, { finding, insteadOfStart })
  return allowed.map((action) => byAction.get(action) ?? plainStep(action))
}

const untilFirstRisk = (
  steps: readonly ServerStep[],
  ban: RestartBan,
  snapshot: Snapshot,
): readonly ServerStep[] => {
  const buildsOnDamage = (step: ServerStep): boolean =>
    changesKey(step, ban.keys) || (step.tasks?.includes('start') === true && !restoresQuorum(step, snapshot))
  const first = steps.findIndex((step) => stopsNode(step) || (ban.isConfirmed && buildsOnDamage(step)))
  return first < 0 ? steps : [...steps.slice(0, first), plainStep(insteadOfRestart(ban))]
}

/** A node that starts loads the damaged value. But nothing can be repaired until the metadata store has a quorum. */
const restoresQuorum = ({ nodes = [] }: ServerStep, snapshot: Snapshot): boolean => {
  const registered = valueOf(snapshot, facts.nodesConfiguration)?.nodes ?? []
  const others = registered.filter((node) => !isMetadataMember(node))
  return lacksQuorum(snapshot) && !others.some(({ id }) => nodes.includes(nodeKey(id)))
}

/** This also holds for a node that does not answer: if it only hangs, it still has its memory. */
export const stopsNode = ({ tasks = [] }: Partial<Pick<ServerStep, 'tasks'>>): boolean =>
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
