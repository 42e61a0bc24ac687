import { list, PreflightError } from '@restate-preflight/core'

/**
 * The minor versions of the TypeScript SDK that pass `npm run proof -- replay`. In 1.15, a call that has handled its cancellation fits, and
 * then fails on any code.
 */
export const testedSdks = ['1.9', '1.10', '1.11', '1.12', '1.14', '1.16', '1.17'] as const

/** `sdk` is the header `x-restate-server`. Prereleases are not tested. */
export const isTestedSdk = (sdk: string | null): boolean => {
  const [, minor] = /^restate-sdk-typescript\/(\d+\.\d+)\.\d+$/.exec(sdk ?? '') ?? []
  return testedSdks.some((tested) => tested === minor)
}

export const untestedSdk = (sdk: string | null, target: string): PreflightError =>
  new PreflightError(
    'RP4036',
    `The copy ${sdk === null ? 'does not name its SDK' : `uses ${sdk.slice(0, 80)}`}. Replays are tested with the TypeScript SDK ${list(testedSdks)}.`,
    { target },
  )
