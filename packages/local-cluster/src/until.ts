import { setTimeout as delay } from 'node:timers/promises'

type Condition = () => boolean | Promise<boolean>

/** Whether a condition comes true within a time. */
export const within = async (timeoutMs: number, holds: Condition, everyMs = 250): Promise<boolean> => {
  const deadlineMs = performance.now() + timeoutMs
  while (!(await holds())) {
    if (performance.now() > deadlineMs) return false
    await delay(everyMs)
  }
  return true
}

interface Patience {
  /** Five minutes by default. */
  readonly timeoutMs?: number
  readonly everyMs?: number
}

/** Repeats a step until it returns no complaint. At the deadline, it throws the last one. */
export const untilNoComplaint = async (
  step: () => Promise<string | undefined>,
  { timeoutMs = 300_000, everyMs }: Patience = {},
): Promise<void> => {
  let complaint: string | undefined
  if (!(await within(timeoutMs, async () => (complaint = await step()) === undefined, everyMs)))
    throw new Error(complaint)
}

/** Waits until a condition holds. At the deadline, it throws. */
export const until = (what: string, holds: Condition, patience?: Patience): Promise<void> =>
  untilNoComplaint(async () => ((await holds()) ? undefined : `Timed out waiting until ${what}`), patience)
