import type * as Newest from '@restatedev/restate-sdk'
import { sdkOf } from '@restate-preflight/core/host'

/** The handlers use only what all versions have, or test for it. */
export type Sdk = typeof Newest

export const testedSdks: readonly string[] = sdkOf('restate-sdk-typescript').replayed

const packages: Readonly<Record<string, () => Promise<unknown>>> = {
  '1.9': () => import('restate-sdk-1-9'),
  '1.10': () => import('restate-sdk-1-10'),
  '1.11': () => import('restate-sdk-1-11'),
  '1.12': () => import('restate-sdk-1-12'),
  '1.14': () => import('restate-sdk-1-14'),
  '1.16': () => import('restate-sdk-1-16'),
  '1.17': () => import('restate-sdk-1-17'),
  '1.18': () => import('@restatedev/restate-sdk'),
}

export const loadSdk = async (version: string): Promise<Sdk> => {
  const load = packages[version]
  if (load === undefined) throw new Error(`Add a package for version ${version} of the SDK.`)
  return (await load()) as Sdk
}
