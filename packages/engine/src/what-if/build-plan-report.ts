import type { Action } from '@restate-preflight/core'
import { actionsFor, partsOf } from '@restate-preflight/core/host'
import { reportSchemaVersion } from '../report/report.ts'
import { exitCodes } from '../report/verdict.ts'
import { type ClusterReading, judgeReading } from './ask.ts'
import type { Step } from './can-i-report.ts'
import type { PlanReport } from './plan-report.ts'
import { restartOrder } from './rolling-plan.ts'
import { irreversibleChange, upgradeProblem } from './upgrade.ts'

export interface PlanOptions {
  readonly tool: PlanReport['tool']
  /** The new version; undefined for a restart. */
  readonly to: string | undefined
  /** How long the cluster may pause for each node, in milliseconds. Default: not at all. */
  readonly downtimeMs?: number | undefined
}

/** The plan for a cluster, without running it. */
export const buildPlanReport = (
  reading: ClusterReading,
  { tool, to, downtimeMs }: PlanOptions,
): PlanReport => {
  const { snapshot, lifecycle, danger } = reading
  const base = {
    schemaVersion: reportSchemaVersion,
    tool,
    plan: to === undefined ? ('rolling-restart' as const) : ('upgrade' as const),
    to: to ?? null,
    done: [],
  }
  const parts = partsOf(snapshot, lifecycle)
  if ('unread' in parts) {
    const { unread } = parts
    const stoppedBy = `the metadata could not be read: ${unread.message}`
    return {
      ...base,
      nodes: [],
      stoppedBy,
      notes: [],
      nextSteps: actionsFor(unread),
      exitCode: exitCodes.inconclusive,
    }
  }
  const nodes = restartOrder(parts).filter(({ version }) => to === undefined || version !== to)
  const refused = to === undefined ? null : upgradeProblem(parts, to)
  const [first] = nodes
  const step = to === undefined ? 'restart' : 'upgrade'
  const now =
    first === undefined || refused !== null
      ? null
      : judgeReading(reading, { step, nodes: new Set([first.plainId]), to, downtimeMs })
  const change = to === undefined ? null : irreversibleChange(parts.configuration, to)
  return {
    ...base,
    nodes: refused === null ? nodes : [],
    stoppedBy: refused,
    notes: [
      ...(change === null ? [] : [change]),
      ...(now === null || now.answer === 'yes' ? [] : [`The first node has to wait: ${now.because}.`]),
    ],
    nextSteps:
      now === null
        ? []
        : [
            ...now.nextSteps,
            ...(danger === null ? waysToRun(step, to === undefined ? '' : ` --to ${to}`) : []),
          ],
    exitCode: refused === null ? exitCodes.passed : exitCodes.unsafe,
  }
}

const waysToRun = (step: Step, version: string): readonly Action[] => [
  {
    text: 'Before you restart a node, wait until the answer is yes:',
    command: `restate-preflight can-i ${step} <NODE>${version} --wait 5m`,
  },
  {
    text: 'Or let this command do all of it. Add the command that restarts one node:',
    command: `restate-preflight plan ${step === 'restart' ? 'rolling-restart' : step}${version} --run 'ssh {name} …'`,
  },
]
