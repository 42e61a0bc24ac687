// @module-tag commands
import { existsSync, readFileSync } from 'node:fs'
import { createServer, type AddressInfo, type Server } from 'node:net'
import { execa } from 'execa'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { binary, fixture, preflight, type Report } from '../../src/preflight.ts'
import { recording, renewRecording } from '../../src/recordings.ts'

/** All formats that `check --help` lists. */
const formats = async (): Promise<readonly string[]> => {
  const { stdout } = await preflight(['check', '--help'])
  const [, list = ''] = /-o, --output=FORMAT\[=FILE\]\.\.\.\s+([^;]+);/u.exec(stdout) ?? []
  return list.split(',').map((name) => name.replace('(default)', '').trim())
}

/** A port that accepts connections and never answers, so that a run against it is aborted at its deadline. */
const silent = async (): Promise<Server> => {
  const server = createServer((socket) => socket.on('error', () => {}))
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  return server
}

describe('the exit code', () => {
  let server: Server
  let names: readonly string[]

  beforeAll(async () => {
    server = await silent()
    names = await formats()
  })
  afterAll(() => void server.close())

  const cases: readonly (readonly [string, number, () => readonly string[]])[] = [
    ['ok', 0, () => ['--from', recording('healthy')]],
    ['degraded', 0, () => ['--from', recording('placement-frozen')]],
    ['failing', 1, () => ['--from', recording('node-killed')]],
    ['inconclusive', 3, () => ['--from', recording('no-contact')]],
    [
      'aborted',
      3,
      () => ['-s', `http://127.0.0.1:${(server.address() as AddressInfo).port}`, '--timeout', '300ms'],
    ],
  ]

  it.each(cases)(
    'of a run that is %s is %i in every format, and in all of them together',
    async (verdict, code, args) => {
      expect(names.length).toBeGreaterThan(8)
      const outcomes = await Promise.all(
        names.map(async (name) => ({ name, ...(await preflight(['check', ...args(), '-o', name])) })),
      )
      expect(outcomes.map(({ name, exitCode, stdout }) => [name, exitCode, stdout !== ''])).toEqual(
        names.map((name) => [name, code, true]),
      )
      const files = names.map((name) => fixture(`${verdict}.${name}`))
      const together = await preflight([
        'check',
        ...args(),
        ...names.flatMap((name, index) => ['-o', `${name}=${files[index]}`]),
      ])
      expect(together.exitCode).toBe(code)
      expect(files.filter((file) => !existsSync(file))).toEqual([])
      const report = JSON.parse(readFileSync(fixture(`${verdict}.json`), 'utf8')) as Report
      expect([report.verdict, report.run.aborted, report.gate.exitCode]).toEqual([
        verdict === 'aborted' ? 'inconclusive' : verdict,
        verdict === 'aborted',
        code,
      ])
    },
  )

  it.each([
    ['healthy', 2],
    ['node-killed', 1],
  ])('of %s is %i if one report cannot be written, and the others are written', async (scenario, code) => {
    const { exitCode, stdout, stderr } = await preflight([
      'check',
      '--from',
      recording(scenario),
      '-o',
      `junit=${fixture('my-checks.ts/report.xml')}`,
      '-o',
      'nagios',
    ])
    expect(exitCode).toBe(code)
    expect(stderr).toContain('RP1205')
    expect(stdout).toMatch(/^RESTATE /u)
  })

  it('is named on stderr after its problems if all outputs are files, also with -q', async () => {
    const check = ['check', '--from', recording('node-killed'), '-o', `html=${fixture('only.html')}`]
    for (const flags of [[], ['-q']]) {
      const { exitCode, stdout, stderr } = await preflight([...check, ...flags])
      expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: '' })
      expect(stderr).toMatch(/^HIGH .* health\/node-alive$/mu)
      expect(stderr.split('\n').at(-1)).toBe(
        `Failed: grade D · 1 high finding · exit 1 · wrote ${fixture('only.html')}`,
      )
    }
    expect(await preflight([...check, '-o', 'nagios'])).toMatchObject({ exitCode: 1, stderr: '' })
  })

  it('comes with the report of check from gate, once, and without the arguments of the command', async () => {
    const from = ['--from', recording('node-killed')]
    const deploy = ['--', './deploy.sh', '--password=hunter2']
    const [check, gate, asked] = await Promise.all([
      preflight(['check', ...from]),
      preflight(['gate', ...from, ...deploy]),
      preflight(['gate', ...from, '-o', 'pretty', ...deploy]),
    ])
    const report = `${check.stdout} · ./deploy.sh was not run`
    const age = expect.stringMatching(/^.*node-killed\.json is .* old\. .*$/)
    expect(gate).toMatchObject({ exitCode: 1, stdout: '' })
    expect(gate.stderr.split('\n')).toEqual([age, ...report.split('\n')])
    expect(asked).toMatchObject({ exitCode: 1, stdout: report, stderr: age })
  })

  // Linux has a file that is always full.
  describe.skipIf(!existsSync('/dev/full'))('if the output device is full', () => {
    const shell = (line: string) =>
      execa('sh', ['-c', line, binary(), renewRecording('healthy'), recording('node-killed')], {
        reject: false,
        timeout: 60_000,
      })

    it.each([
      ['check -o json --from "$1"', 2],
      ['check -o json --from "$2"', 1],
      ['gate -o json --from "$1" -- sh -c "echo RUN >&2"', 2],
      ['gate -o json --from "$2" -- sh -c "echo RUN >&2"', 1],
      ['status -o json -s http://127.0.0.1:1 --timeout 2s', 3],
      ['diff "$1" "$2"', 2],
      ['checks list', 2],
      ['explain RP1205', 2],
      ['check --help', 2],
      ['version', 2],
    ])('on stdout: %s is %i, and stderr shows the reason', async (command, code) => {
      const { exitCode, stderr } = await shell(`"$0" ${command} > /dev/full`)
      expect({
        exitCode,
        said: stderr.match(/RP1205|ENOSPC/gu),
        more: /^RUN$|^Passed|^ +at /mu.test(stderr),
      }).toEqual({ exitCode: code, said: ['RP1205', 'ENOSPC', 'RP1205'], more: false })
    })

    it.each([
      ['check -o json=/dev/stderr --from "$1"', 2],
      ['check -o json=/dev/stderr --from "$2"', 1],
      ['gate -o json=/dev/stderr --from "$1" -- echo RUN', 2],
      ['gate -o json=/dev/stderr --from "$2" -- echo RUN', 1],
      ['gate -o json=/dev/stderr -o nagios --from "$1" -- echo RUN', 2],
    ])('on stderr, as the output: %s is %i, and nothing is run', async (command, code) => {
      const { exitCode, stdout } = await shell(`"$0" ${command} 2> /dev/full`)
      expect({ exitCode, ran: stdout.includes('RUN') }).toEqual({ exitCode: code, ran: false })
    })

    it.each([
      ['$1', 0],
      ['$2', 1],
    ])('on stderr: a gate of %s is %i', async (file, code) => {
      expect(await shell(`"$0" gate --from "${file}" -- true 2> /dev/full`)).toMatchObject({ exitCode: code })
    })
  })

  it('is the same if the reader closes the pipe early, and no error is printed', async () => {
    const { stdout, stderr } = await execa(
      'sh',
      [
        '-c',
        '{ "$0" check -o json --from "$1"; echo "exit $?" >&2; } | true',
        binary(),
        recording('healthy'),
      ],
      { reject: false, timeout: 60_000 },
    )
    expect({ stdout, stderr }).toEqual({ stdout: '', stderr: 'exit 0' })
  })

  it('is 2 for an unknown format in the configuration, with its position', async () => {
    const { exitCode, stderr } = await preflight([
      'config',
      'validate',
      '--config',
      fixture('unknown-format.yaml'),
    ])
    expect(exitCode).toBe(2)
    expect(stderr).toContain('unknown-format.yaml:4: output[1]: unknown format "juint"')
  })
})

describe('GitHub annotations', () => {
  it('are written together with a step summary', async () => {
    const summary = fixture('summary.md')
    const { stdout, exitCode } = await preflight(
      ['check', '--from', recording('node-killed'), '-o', 'github'],
      { env: { GITHUB_STEP_SUMMARY: summary } },
    )
    expect(exitCode).toBe(1)
    expect(stdout).toMatch(/^::error title=high health\/node-alive \(node \w+ \(N3\)\)::/mu)
    expect(readFileSync(summary, 'utf8')).toMatch(/^## ✗ \S+: .* does not answer$/mu)
  })
})
