/** The steps for errors of Restate that have a remedy of their own. */
import { type ActionText, type Fact, preflight } from '@restate-preflight/core'
import { isBefore, isReplayed, releasesOfMinor } from '@restate-preflight/core/helpers'
import type { AdminApi, FailingCalls } from '@restate-preflight/core/model'
import { canRestart, type EndingContext, stepsToRestart } from '../../endings.ts'
import type { FailureFacts } from '../../failures.ts'
import { asOptional, chosenFailing } from '../../steps.ts'

/** For calls whose journals do not fit their code (RT0016); nothing for other errors. */
export const stepsForMismatch = (
  groups: readonly FailingCalls[],
  { deployments }: Pick<FailureFacts, 'deployments'>,
): readonly ActionText[] =>
  [...new Set(selectMisfits(groups).flatMap(({ deployment }) => deployment ?? []))].map((deployment) => {
    const need =
      'The code no longer fits the journals. The calls need the code that they began on, or a fix that keeps its steps.'
    return isReplayed(deployments.find(({ id }) => id === deployment)?.sdk ?? null)
      ? {
          text: `${need} Start a copy of it at <URL>, and see which calls fit:`,
          command: preflight('replay', '<URL>', '--deployment', deployment),
        }
      : `${need} Register it at a new address.`
  })

/** The way out if no code fits the journals, because the handler took other steps in each attempt. */
export const stepsForLostJournals = (
  groups: readonly FailingCalls[],
  facts: FailureFacts,
  context: EndingContext,
): readonly ActionText[] => {
  const misfits = selectMisfits(groups)
  if (misfits.length === 0) return []
  const condition = 'If no code fits, as after a random choice or an answer of a model outside of a step'
  if (!canRestart(misfits, facts.services))
    return [
      `${condition}, no resume helps. Restate cannot restart these calls, so release the fix, end them, and let their callers start new ones.`,
    ]
  return [
    `${condition}, no resume helps. Release the fix, and start the calls again. The optional steps (-v) have the command.`,
    ...asOptional(stepsToRestart('After the fix', chosenFailing(misfits, facts), context)),
  ]
}

const selectMisfits = (groups: readonly FailingCalls[]): readonly FailingCalls[] =>
  groups.filter(({ code }) => code === 'RT0016')

/** For a journal mismatch on a server that is known to cause one by itself; nothing otherwise. */
export const stepsForServerBug = (
  groups: readonly FailingCalls[],
  api: Fact<AdminApi>,
): readonly ActionText[] => {
  if (api.status === 'unavailable' || !groups.some(({ code }) => code === 'RT0016')) return []
  const running = api.value.version
  return releasesOfMinor(running).flatMap(({ version, fixesMismatchOf: calls }) =>
    calls !== undefined && isBefore(running, version)
      ? `If the code has not changed, the server may be the cause: Restate ${running} breaks the journals of ${calls}. Upgrade to ${version}, which fixes this for new calls.`
      : [],
  )
}

/** For calls whose key has more state than one call may load; nothing for other errors. */
export const stepsForLargeState = (groups: readonly FailingCalls[]): readonly ActionText[] =>
  groups.some(
    ({ code, reason }) => code === 'RT0001' && /upper bound exceeded.*service state/.test(reason ?? ''),
  )
    ? [
        {
          text: 'The state of a key is too large to be sent at once. Set `worker.invoker.eager-state-size-limit` to "8MiB" or less on all workers, and restart them one at a time. Restate then loads the rest on demand.',
          tasks: ['configure'],
        },
      ]
    : []
