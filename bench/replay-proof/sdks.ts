import type * as Newest from '@restatedev/restate-sdk'
import type { testedSdks } from '@restate-preflight/engine'

/** The handlers use only what all versions have, or test for it. */
export type Sdk = typeof Newest

export type SdkVersion = (typeof testedSdks)[number]

/** The compiler requires a package for each version that `replay` accepts. */
const packages: Readonly<Record<SdkVersion, () => Promise<unknown>>> = {
  '1.9': () => import('restate-sdk-1-9'),
  '1.10': () => import('restate-sdk-1-10'),
  '1.11': () => import('restate-sdk-1-11'),
  '1.12': () => import('restate-sdk-1-12'),
  '1.14': () => import('restate-sdk-1-14'),
  '1.16': () => import('restate-sdk-1-16'),
  '1.17': () => import('@restatedev/restate-sdk'),
}

export const loadSdk = async (version: SdkVersion): Promise<Sdk> => (await packages[version]()) as Sdk
