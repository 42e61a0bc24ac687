/** Installs the default server in advance, or with `--all` each tested version, so that no download counts against a test's timeout. */
import { availableVersions, restateBinary, restatectlBinary, serverBinary } from './binaries.ts'
import { defaultVersion } from './versions.ts'

restatectlBinary()
restateBinary()
serverBinary(defaultVersion)
if (process.argv.includes('--all')) {
  availableVersions().forEach(restateBinary)
  availableVersions().forEach(serverBinary)
}
