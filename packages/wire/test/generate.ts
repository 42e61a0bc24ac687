/** `npm run generate` compiles `proto/`. The generators are large and rarely needed, so npm fetches them only here. */
import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { checksumFile, computeChecksum, descriptorFile, packageRoot } from './checksum.ts'

const generators = ['--package=@bufbuild/buf@1.74.0', '--package=ts-proto@2.18.0']

const buf = (...args: readonly string[]): void => {
  execFileSync('npm', ['exec', '--yes', ...generators, '--', 'buf', ...args], {
    cwd: packageRoot,
    stdio: 'inherit',
    timeout: 600_000,
  })
}

buf('generate', '--clean')
buf('build', '--as-file-descriptor-set', '--exclude-source-info', '--output', descriptorFile)
writeFileSync(checksumFile, computeChecksum())
