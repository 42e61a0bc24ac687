import { list, PreflightError } from '@restate-preflight/core'
import { sdkOf, sdks } from '@restate-preflight/core/host'

/** `header` is the value of `x-restate-server`. */
export const untestedSdk = (header: string | null, target: string): PreflightError => {
  const own = sdkOf(header)
  const listed = own.replayed.length > 0 ? [own] : sdks.filter(({ replayed }) => replayed.length > 0)
  const tested = listed.map(({ name, replayed }) => `the ${name} SDK ${list(replayed)}`).join('; ')
  const limit = own.replayed.length === 0 ? own.replayLimit : undefined
  const reason = limit ?? `Replays are tested with ${tested}.`
  return new PreflightError(
    'RP4036',
    `The copy ${header === null ? 'does not name its SDK' : `uses ${header.slice(0, 80)}`}. ${reason}`,
    {
      target,
      ...(limit !== undefined && {
        fix: 'Let the open calls end on their old code: wait for them, or give the new code a new address.',
      }),
    },
  )
}
