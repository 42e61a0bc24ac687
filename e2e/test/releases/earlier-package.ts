/** The earlier release with which this build is compared. EARLIER_PACKAGE is the path of its package file. */
import { mkdtemp } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { skippedFor } from '@restate-preflight/local-cluster/harness'
import { fixture } from '../../src/preflight.ts'
import { runIn } from './installation.ts'

const { EARLIER_PACKAGE: earlierPackage = '', INIT_CWD: cwd = '.' } = process.env

export const lacksEarlier = (): boolean =>
  skippedFor(earlierPackage === '' ? 'EARLIER_PACKAGE names no package file' : undefined) !== undefined

/** Returns the path of its command. */
export const installEarlier = async (): Promise<string> => {
  const folder = await mkdtemp(fixture('earlier-'))
  await runIn({ cwd: folder }, 'npm', 'install', '--prefix', folder, resolve(cwd, earlierPackage))
  return join(folder, 'node_modules/.bin/restate-preflight')
}
