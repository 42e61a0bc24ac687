import { randomUUID } from 'node:crypto'
import type { Finding } from '@restate-preflight/core'
import { isAboutServices, isCustomCheck, neededFacts } from '@restate-preflight/core/host'
import { type PlannedCheck, runChecks, type RunInput } from '@restate-preflight/engine'
import { keepBanChecks } from '@restate-preflight/engine/parts'

interface FaultSearch extends Pick<RunInput, 'source' | 'history' | 'signal'> {
  readonly checks: readonly PlannedCheck[]
  readonly tool: Omit<RunInput['tool'], 'plugins'>
}

/** What `check` reports as the cause of a node that does not serve; undefined if all nodes serve. */
export const findNodeFault = async ({
  checks,
  tool,
  ...input
}: FaultSearch): Promise<Finding | undefined> => {
  // The advice to start a node depends on the checks that can forbid restarts, whatever they cost.
  const banChecks = keepBanChecks(checks)
  const planned = checks.filter((one) => banChecks.includes(one) || isQuick(one))
  const { report } = await runChecks({
    ...input,
    plan: { planned, left: [] },
    tool: { ...tool, plugins: [] },
    policy: { failOn: 'high', failOnUnknown: 'never' },
    confirm: 'findings',
    profile: 'default',
    runId: randomUUID(),
  })
  const away = report.cluster.nodes.filter(({ state }) => state !== 'serving').map(({ id }) => id)
  const finding = report.findings.find(
    ({ targets, confirmation }) =>
      confirmation !== 'transient' && targets.some(({ kind, id }) => kind === 'node' && away.includes(id)),
  )
  return report.findings.find(({ id }) => id === finding?.causedBy) ?? finding
}

const isQuick = ({ check }: PlannedCheck): boolean =>
  !isCustomCheck(check.id) &&
  !isAboutServices(check) &&
  neededFacts([check]).every(({ costly }) => costly !== true)
