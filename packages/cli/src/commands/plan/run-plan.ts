import {
  agree,
  facts,
  list,
  nodeName,
  nodeNames,
  PreflightError,
  type Snapshot,
  valueOf,
} from '@restate-preflight/core'
import { shellWord } from '@restate-preflight/core/host'
import { abortCause, exitCodes, signalExitCode, systemClock } from '@restate-preflight/engine'
import {
  type PlannedNode,
  type PlanReport,
  planRestart,
  type RollEvent,
  rollThrough,
} from '@restate-preflight/maintenance'
import { printable } from '@restate-preflight/reporters/formats'
import { type BanHistoryInput, openBanHistory } from '../../history/ban-history.ts'
import type { CommandRun } from '../../running/command-run.ts'
import { showWaiting } from '../../running/show-waiting.ts'
import { findNodeFault } from './find-node-fault.ts'
import { openState, removeState, saveState } from './state-file.ts'

export interface RunPlanInput extends BanHistoryInput {
  readonly tool: PlanReport['tool']
  /** The new version; undefined for a restart. */
  readonly to: string | undefined
  /** The command that restarts a node, with placeholders; undefined to only show the plan. */
  readonly command: string | undefined
  readonly waitMs: number
  /** How long the cluster may pause for each node, in milliseconds; undefined if not at all. */
  readonly downtimeMs: number | undefined
  readonly accepted: readonly string[]
  readonly stateFile: string
}

/**
 * Shows the plan, or runs it. The snapshot is the one from before the first restart.
 * @throws PreflightError RP1007 if the command names no node or the state file belongs to another plan, or RP1205 if it cannot be written.
 */
export const runPlan = async (
  run: CommandRun,
  input: RunPlanInput,
): Promise<{ readonly report: PlanReport; readonly snapshot: Snapshot }> => {
  const { checks, tool, to, command, waitMs, downtimeMs, accepted, stateFile } = input
  if (command !== undefined) refuseWithoutNode(command)
  await using source = await run.open()
  const history = openBanHistory(source, input)
  const { signal, progress } = run
  const { report: plan, snapshot } = await planRestart({
    tool,
    source,
    history,
    checks,
    to,
    downtimeMs,
    accepted,
    signal,
    clock: systemClock,
    onWait: progress.waiting,
  })
  progress.done()
  if (command === undefined || plan.stoppedBy !== null) return { report: plan, snapshot }
  // Before the first restart, so that no name can stop the plan halfway.
  for (const node of plan.nodes) fill(command, node)
  const fingerprint = valueOf(snapshot, facts.nodesConfiguration)?.clusterFingerprint ?? null
  let state = openState(stateFile, { fingerprint, to: to ?? null })
  if (state.done.length > 0)
    process.stderr.write(`${printable(continuation(stateFile, state.done.map(nodeNames(snapshot.nodes))))}\n`)
  if (to !== undefined) for (const note of plan.notes) process.stderr.write(`… ${printable(note)}\n`)
  // Before the first restart, because without this file, the next run would restart the same nodes again.
  saveState(stateFile, state)
  const showWait = showWaiting(run)
  let spared: PlannedNode | undefined
  const rolled = await rollThrough({
    source,
    history,
    checks,
    to,
    done: state.done,
    begun: state.begun,
    waitMs,
    downtimeMs,
    accepted,
    signal,
    clock: systemClock,
    onWait: progress.waiting,
    restart: async (node) => {
      const ended = await run.runStep([fill(command, node)], { shell: true })
      if (typeof ended !== 'number' && ended.isCancelled === true) spared = node
      return typeof ended === 'number' ? ended : ended.exitCode
    },
    onDone: (done, begun) => {
      state = { ...state, done, begun }
      saveState(stateFile, state)
    },
    onEvent: (event) => {
      progress.done()
      if (event.kind === 'waiting') showWait(event.because, event.leftMs)
      else process.stderr.write(`${printable(textOf(event))}\n`)
    },
  })
  progress.done()
  const isUntouched = rolled.done.length === 0 && state.begun === undefined
  if (rolled.stoppedBy === null || isUntouched) removeState(stateFile)
  const whereDone = rolled.done.length === 0 ? '' : ` ${stateFile} contains the nodes that are done.`
  // Waiting does not help the only node of a cluster.
  const canContinue = rolled.stoppedBy !== null && rolled.asked?.rule !== 'only-node'
  // An answer of `can-i` has its own steps.
  const isUnexplained = rolled.stoppedBy !== null && rolled.asked === null && !signal.aborted
  const fault = isUnexplained ? await findNodeFault({ source, history, checks, tool, signal }) : undefined
  const report = {
    ...plan,
    nodes: rolled.left,
    done: rolled.done,
    stoppedBy:
      spared === undefined ? rolled.stoppedBy : `it was interrupted before ${nodeName(spared)} restarted`,
    notes: fault === undefined ? [] : [`${fault.summary} (${fault.check}). ${fault.details}`],
    nextSteps: [
      ...(rolled.asked?.nextSteps ?? fault?.actions ?? []),
      ...(canContinue ? [{ text: `Run the same command again to continue.${whereDone}` }] : []),
    ],
    exitCode:
      signalExitCode(abortCause(signal)) ??
      (rolled.stoppedBy === null ? exitCodes.passed : exitCodeOf(rolled.asked?.answer)),
  }
  return { report, snapshot }
}

/** Shows which nodes are skipped, in case the file is left over from an earlier restart. */
export const continuation = (stateFile: string, done: readonly string[]): string =>
  `… continuing: ${list(done)} ${agree(done.length, 'is', 'are')} done according to ${stateFile}. To start again, delete this file.`

const exitCodeOf = (answer: string | undefined): number => {
  switch (answer) {
    case 'no':
      return exitCodes.unsafe
    case 'not-now':
      return exitCodes.waitDeadline
    case 'unknown':
      return exitCodes.inconclusive
    default:
      return exitCodes.failed
  }
}

const textOf = ({ kind, node }: Exclude<RollEvent, { kind: 'waiting' }>): string =>
  kind === 'restarting' ? `… restarting ${nodeName(node)}` : `✓ ${nodeName(node)} is back`

const placeholders = ['name', 'id', 'address'] as const
type Placeholder = (typeof placeholders)[number]

/**
 * The command for a node. `{name}`, `{id}` and `{address}` are replaced.
 * @throws PreflightError RP1007 if a shell or a program such as ssh could misread a value, because it comes from the cluster.
 */
export const fill = (command: string, node: Pick<PlannedNode, Placeholder>): string =>
  command.replaceAll(/\{(name|id|address)\}/gu, (_, name: Placeholder) => {
    const value = node[name] ?? node.id
    if (harmless.test(value)) return shellWord(value)
    throw new PreflightError(
      'RP1007',
      printable(`--run cannot use the ${name} of ${node.id}, because a shell could misread it: ${value}`),
      { fix: 'Use {id} in --run, and translate it into the name of the host in a script.' },
    )
  })

/** Quotes would not be enough: ssh passes its arguments to a second shell, and a leading - would start an option. */
const harmless = /^[\w[][\w.:/@[\]-]*$/

/** @throws PreflightError RP1007 if the command would be the same for each node. */
export const refuseWithoutNode = (command: string): void => {
  if (placeholders.some((name) => command.includes(`{${name}}`))) return
  throw new PreflightError(
    'RP1007',
    `--run must contain the node to restart. Use {name}, {id} or {address}, for example: --run 'ssh {name} sudo systemctl restart restate'`,
  )
}
