import type { measureCli } from '@restate-preflight/local-cluster/harness'
import type { Comparison, Figure } from './goals.ts'

/** What a command or a page takes. The memory is the peak of the resident memory. */
export type Usage<T = number> = Readonly<Record<'seconds' | 'cpuSeconds' | 'megabytes', T>>

export const readUsage = ({ durationMs, used }: Awaited<ReturnType<typeof measureCli>>): Usage => ({
  seconds: durationMs / 1_000,
  cpuSeconds: (used.userCPUTime + used.systemCPUTime) / 1e6,
  megabytes: used.maxRSS / 1_000,
})

/** A figure for each unit. Garbage collection and the scheduler cause the noise. */
export const listUsage = (
  name: string,
  usage: Usage<Comparison>,
  goals: Partial<Usage> = {},
): readonly Figure[] => [
  { figure: `${name}, seconds`, ...usage.seconds, goal: goals.seconds, noise: 0.05 },
  { figure: `${name}, CPU seconds`, ...usage.cpuSeconds, goal: goals.cpuSeconds, noise: 0.05 },
  { figure: `${name}, MB`, ...usage.megabytes, goal: goals.megabytes, noise: 32 },
]
