import type { Config } from '@restate-preflight/core'
import type { OutageLimit } from '@restate-preflight/core/model'
import { parseDuration } from './duration.ts'

/** The entries of `outages`, followed by their defaults. */
export const outageLimitsOf = ({ outages = {}, checks = {} }: Config): readonly OutageLimit[] => [
  ...Object.entries(outages).map(([pattern, setting]): OutageLimit => {
    const [service = null, handler = null] = pattern.split('/').map((name) => (name === '*' ? null : name))
    if (setting === 'off') return { service, handler, isOff: true }
    const ms = setting.after === undefined ? null : parseDuration(setting.after)
    const durationMs = setting.duration === undefined ? null : parseDuration(setting.duration)
    return {
      service,
      handler,
      ...(ms !== null && { seconds: ms / 1_000 }),
      ...(setting.calls !== undefined && { calls: setting.calls }),
      ...(setting.codes !== undefined && { codes: setting.codes }),
      ...(setting.failing !== undefined && { failingShare: Number.parseFloat(setting.failing) / 100 }),
      ...(durationMs !== null && { durationSeconds: durationMs / 1_000 }),
    }
  }),
  ...defaultsIn(checks),
]

/** If the options of the checks allow calls to fail for a long time, that is no outage either. */
const defaultsIn = (checks: NonNullable<Config['checks']>): readonly OutageLimit[] => {
  const optionOf = (check: string, name: string): readonly number[] => {
    const setting = checks[`services/${check}`]
    const value = typeof setting === 'object' ? setting.options?.[name] : undefined
    return typeof value === 'number' ? [value] : []
  }
  const seconds = ['calls-succeed', 'deployments-answer'].flatMap((check) => optionOf(check, 'maxSeconds'))
  const all = { service: null, handler: null }
  return [
    ...(seconds.length === 0 ? [] : [{ ...all, seconds: Math.max(...seconds) }]),
    ...optionOf('calls-succeed', 'outageCalls').map((calls) => ({ ...all, calls })),
  ]
}
