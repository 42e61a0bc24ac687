import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')
const node = [process.execPath, '--conditions=@restate-preflight/source'] as const
const printVersions = `import('@restate-preflight/local-cluster').then((all) => console.log(all.defaultVersion, all.availableVersions().join()))`

/** Runs the job with an npm whose newest release is this one. Its tests note the versions that they would run. */
const runJob = async (version: string, exitCodeOfTests: number) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'preflight-newest-'))
  const log = join(folder.path, 'log')
  const npm = `#!/bin/sh
    case $1$3 in viewversion) echo ${version}; exit ;; view*) echo sha512-a; exit ;; esac
    echo "$4 $('${node.join("' '")}' -e "${printVersions}")" >> '${log}'
    exit ${exitCodeOfTests}`
  writeFileSync(join(folder.path, 'npm'), npm, { mode: 0o755 })
  const env = { PATH: `${folder.path}${delimiter}${process.env['PATH']}` }
  const { exitCode, stderr } = await execa(node[0], [node[1], 'tools/newest-restate.ts'], {
    cwd: root,
    env,
    reject: false,
  })
  return { exitCode, stderr, runs: readFileSync(log, 'utf8').trim().split('\n') }
}

it.for([
  ['1.8.2', 0, 0, ''],
  ['1.8.2', 1, 1, ''],
  ['1.8.99', 0, 1, 'restate-server 1.8.99 is not in the table'],
] as const)(
  'tests %s, whose tests exit with %i, and exits with %i',
  async ([version, ofTests, exitCode, said]) => {
    expect(await runJob(version, ofTests)).toEqual({
      exitCode,
      stderr: expect.stringContaining(said),
      runs: [`e2e/test/gate/healthy-setups.e2e.test.ts ${version} ${version}`, `e2e ${version} ${version}`],
    })
  },
)
