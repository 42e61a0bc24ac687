/**
 * `node tools/newest-restate.ts` runs the healthy set-ups and the quick end-to-end tests with the newest server and CLI on npm. It fails if a
 * test fails, or if the table of versions lacks one of these releases.
 */
import { releases } from '@restate-preflight/core/helpers'
import { execa } from 'execa'

const builds: Record<string, { readonly version: string; readonly checksum: string }> = {}
for (const program of ['restate-server', 'restate', 'restatectl']) {
  const version = await view(`@restatedev/${program}@latest`, 'version')
  const build = `@restatedev/${program}-${process.platform}-${process.arch}@${version}`
  builds[program] = { version, checksum: await view(build, 'dist.integrity') }
  console.log(`The newest ${program} on npm is ${version}.`)
}

let hasFailed = false
const env = { PREFLIGHT_TRIAL_BUILDS: JSON.stringify(builds) }
for (const tests of [['e2e/test/gate/healthy-setups.e2e.test.ts'], ['e2e', '--project', 'quick']]) {
  const { failed } = await execa('npm', ['run', 'test:file', '--', ...tests], {
    env,
    stdio: 'inherit',
    reject: false,
  })
  hasFailed ||= failed
}

for (const [program, { version }] of Object.entries(builds)) {
  if (releases.some((release) => release.version === version)) continue
  console.error(
    `${program} ${version} is not in the table of versions. See "Add a version of Restate" in MAINTAINING.md.`,
  )
  hasFailed = true
}
process.exitCode = hasFailed ? 1 : 0

async function view(name: string, field: string): Promise<string> {
  const { stdout } = await execa('npm', ['view', name, field, '--prefer-online'], { timeout: 120_000 })
  if (stdout.trim() === '') throw new Error(`npm has no ${field} for ${name}.`)
  return stdout.trim()
}
