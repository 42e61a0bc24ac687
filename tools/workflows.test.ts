import { spawnSync } from 'node:child_process'
import { appendFileSync, cpSync, existsSync, globSync, readFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, parse } from 'node:path'
import { codeOf, isProgramMissing } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')
const weekly = (...args: readonly string[]) =>
  spawnSync(join(root, '.ci/weekly'), args, { encoding: 'utf8', timeout: 60_000 })

it('actionlint accepts the workflows', ({ skip }) => {
  const workflows = globSync(['.github/workflows/*.yml', 'docs/examples/*/.github/workflows/*.yml'], {
    cwd: root,
  })
  expect(workflows).toContain('.github/workflows/release.yml')
  const { error, status, stdout, stderr } = spawnSync('actionlint', workflows, {
    cwd: root,
    encoding: 'utf8',
    timeout: 60_000,
  })
  const isMissing = isProgramMissing(codeOf(error), 'actionlint', process.env['PATH'], existsSync)
  skip(isMissing && process.env['CI'] === undefined, 'actionlint is not installed: run tools/programs.sh')
  expect({ error, status, output: stdout + stderr }).toEqual({ error: undefined, status: 0, output: '' })
})

it('publishes with provenance and without a stored token, from a job that runs no dependency', () => {
  const workflow = readFileSync(join(root, '.github/workflows/release.yml'), 'utf8')
  const [build, publish] = workflow.split(/^ {2}publish:$/m)
  expect(workflow).not.toContain('secrets.')
  expect(build).not.toContain('id-token')
  expect(build).toMatch(/repository\.url=git\+\$GITHUB_SERVER_URL\/\$GITHUB_REPOSITORY.*npm run release/s)
  expect(publish).toMatch(/id-token: write.*npm publish --provenance/s)
})

it('runs every proof and the long tests each week', () => {
  const { stdout } = spawnSync(process.execPath, ['tools/set-up.mjs', 'proof'], {
    cwd: root,
    encoding: 'utf8',
  })
  const proofs = stdout.match(/(?<=^ {2})\S+/gm) ?? []
  const scripts = globSync('*.{ts,sh}', { cwd: join(root, 'e2e/proofs') }).map((file) => parse(file).name)
  expect(proofs).toEqual(expect.arrayContaining(scripts))
  expect(weekly('--list').stdout.trim().split('\n')).toEqual(['short', 'test:long', 'newest', ...proofs])
  const workflow = readFileSync(join(root, '.github/workflows/weekly.yml'), 'utf8')
  expect(workflow).toMatch(/\.ci\/weekly --list.*\.ci\/weekly \$\{\{ matrix\.step/s)
})

it('refuses an unknown weekly step before it runs any', () => {
  expect(weekly('audits', 'audit')).toMatchObject({
    status: 64,
    stdout: '',
    stderr: expect.stringContaining('Unknown step "audit"'),
  })
})

it.for([
  ['only the named steps', 'clusters test', 'none', ['run test:long -- clusters', 'test'], 0],
  ['nothing after a failed linter', '', 'style', ['run test:long -- style'], 1],
  ['no long test after a failed quick one', '', 'test', ['run test:long -- style', 'test'], 1],
  [
    'the other long tests after a failed one',
    'long clusters',
    'long',
    ['run test:long -- long', 'run test:long -- clusters'],
    1,
  ],
] as const)('runs %s', async ([, steps, failing, expected, exitCode]) => {
  await using clone = await mkdtempDisposable(join(tmpdir(), 'preflight-ci-'))
  cpSync(join(root, '.ci'), join(clone.path, '.ci'), { recursive: true })
  appendFileSync(
    join(clone.path, '.ci/steps.sh'),
    `install_programs() { :; }\nnpm() { echo "ran $*"; [ "\${!#}" != ${failing} ]; }\n`,
  )
  const { status, stdout } = spawnSync('bash', ['-c', `.ci/run ${steps}`], {
    cwd: clone.path,
    encoding: 'utf8',
    timeout: 60_000,
  })
  const [during = '', repeated = ''] = stdout.split(/^==> .*\n/m)
  expect([during.match(/(?<=^ran ).*/gm), status]).toEqual([expected, exitCode])
  expect(repeated).toMatch(exitCode === 0 ? /^$/ : new RegExp(`^ran .*${failing}\n`))
})

it('publishes only after the steps that a release needs', () => {
  expect(readFileSync(join(root, '.github/workflows/release.yml'), 'utf8')).toMatch(
    /\.ci\/run\n.*\.ci\/weekly short advice\n.*needs: build/s,
  )
})

it('prints the time of each step, also of the one that ends the pipeline', () => {
  const script = 'set -e; source .ci/steps.sh; step true; step sh -c "exit 3"; step echo later'
  const { status, stdout } = spawnSync('bash', ['-c', script], {
    cwd: root,
    encoding: 'utf8',
    timeout: 60_000,
  })
  expect(status).toBe(3)
  expect(stdout).toMatch(
    /\n\n +\d+ s +\d+ s of CPU +true: passed\n +\d+ s .*FAILED with exit code 3\n +\d+ s +in total\n$/,
  )
})
