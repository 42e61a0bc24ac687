/** The earlier release with which this build is compared. EARLIER_PACKAGE is the path of its package file. */
import { mkdtemp } from 'node:fs/promises'
import { installEarlierPackage, skippedFor } from '@restate-preflight/local-cluster/harness'
import { fixture } from '../../src/preflight.ts'

const { EARLIER_PACKAGE: earlierPackage = '' } = process.env

export const lacksEarlier = (): boolean =>
  skippedFor(earlierPackage === '' ? 'EARLIER_PACKAGE names no package file' : undefined) !== undefined

/** Returns the path of its command. */
export const installEarlier = async (): Promise<string> =>
  installEarlierPackage(earlierPackage, await mkdtemp(fixture('earlier-')))
