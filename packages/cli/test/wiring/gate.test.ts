import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { forwardTo } from './admin-proxy.ts'
import {
  configFile,
  deploy,
  enterWorkspace,
  exitCodes,
  listen,
  readReport,
  run,
  setClockToSnapshots,
  startCluster,
  writeJson,
} from './workspace.ts'

beforeEach(enterWorkspace)

const passing = 'health/node-alive --from healthy.json'
const failing = 'health/node-alive --from node-killed.json'

describe('the command', () => {
  beforeEach(setClockToSnapshots)

  it.for([
    [passing, 0, ['command']],
    [`${passing} -o json=report.json`, 0, ['command']],
    [`${passing} -o json=healthy.json/report.json`, 2, []],
    [failing, 1, ['on-fail']],
    [`${failing} -o json=healthy.json/report.json`, 1, ['on-fail']],
    [`${passing} --fail-on sometimes`, 2, []],
  ] as const)('of gate %s exits with %i and runs %j', async ([args, exitCode, ran]) => {
    expect(await deploy(args)).toMatchObject({ exitCode, ran, stdout: '' })
  })

  it.for([
    ['sh -c "exit 7"', 7],
    ['sh -c "kill -TERM $$"', 143],
    ['./healthy.json', 126],
    ['./gone', 127],
  ] as const)('%s gives the gate the exit code %i', async ([command, expected]) => {
    const { exitCode, stderr } = await run(`gate ${passing} -- ${command}`)
    expect([exitCode, stderr.includes('RP1018')]).toEqual([expected, command.startsWith('./')])
  })

  it('may be left out, but not after the dashes', async () => {
    expect(await exitCodes(`gate ${passing}`, '', '--', '--explain --')).toEqual([0, 2, 0])
  })

  it.for([passing, failing])('is shown without its arguments by gate %s', async (args) => {
    const { stderr } = await run(`gate ${args} -- touch secret`)
    expect(stderr).toContain('touch')
    expect(stderr).not.toContain('secret')
  })

  it('is only named in a requested report if it does not run', async () => {
    expect((await deploy(`${failing} -o pretty`)).stdout).toContain('touch')
    expect((await deploy(`${passing} -o pretty`)).stdout).not.toContain('touch')
  })
})

it.for([
  ['', true],
  ['-o json', true],
  ['-o pretty=report.txt', true],
  ['-o pretty', false],
] as const)('prints the findings to stderr with "%s": %s', async ([flags, isPrinted]) => {
  expect((await run(`gate ${failing} ${flags}`)).stderr.includes('n3')).toBe(isPrinted)
})

it('does not pass a saved report once its waiver has expired', async () => {
  setClockToSnapshots()
  writeJson('own.json', {
    version: 1,
    waivers: [
      {
        id: 'disk',
        check: 'health/node-alive',
        reason: 'a new disk',
        expires: new Date(Date.now() + 600_000),
      },
    ],
  })
  await run(`check ${failing} --waivers own.json -o json=report.json`)
  const args = 'health/node-alive --report report.json'
  expect(await deploy(args)).toMatchObject({ exitCode: 0, ran: ['command'] })
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + 2 * 600_000)
  expect(await deploy(args)).toMatchObject({ ran: ['on-fail'] })
})

it('prints only the requested report if a cluster fails and there is nothing to run', async () => {
  const { addresses } = await startCluster({ nodes: 1, from: 'waiting' })
  expect(await run(`gate provisioning -s ${addresses[0]} -o pretty`)).toMatchObject({
    exitCode: 1,
    stderr: '',
  })
})

describe('a wait', () => {
  const startWaiting = async (): Promise<string> =>
    `provisioning -s ${(await startCluster({ nodes: 1, from: 'waiting' })).addresses[0]}`

  it('ends at its deadline', async () => {
    expect(await deploy(`${await startWaiting()} --wait 100ms`)).toMatchObject({ ran: ['on-fail'] })
  })

  /** The lines of a wait that ends after this many of them. */
  const waitForLines = async (args: string, count: number, onLine?: () => void): Promise<string[]> => {
    let lines = 0
    const { stderr } = await run(`gate ${args} --wait 30s`, () => {
      onLine?.()
      if (++lines === count) process.listeners('SIGTERM').at(-1)?.('SIGTERM')
    })
    return stderr.split('\n').slice(0, count)
  }

  it.for(['-s', '--admin-url'])('names a closed port behind %s', async (flag) => {
    const server = createServer()
    const address = await listen(server)
    server.close()
    expect(await waitForLines(`pre-deploy ${flag} http://${address}`, 1)).toEqual([
      expect.stringContaining(`… gate not passed yet: http://${address}: connection refused`),
    ])
  })

  it('names each new reason why the cluster cannot be read', async () => {
    let status = 401
    const address = await listen(createServer((_, response) => response.writeHead(status).end()))
    expect(await waitForLines(`pre-deploy --admin-url http://${address}`, 2, () => (status = 404))).toEqual([
      expect.stringContaining('401'),
      expect.stringContaining('404'),
    ])
  })

  it.for([
    ['', /^… gate not passed yet: .*401/],
    ['-q', /^$/],
  ] as const)('that passes with "%s" prints %s', async ([flag, printed]) => {
    const forward = forwardTo(await startCluster({ nodes: 1 }))
    let requests = 0
    const proxy = createServer((request, response) =>
      ++requests === 1 ? response.writeHead(401).end() : forward(request, response),
    )
    expect(
      await run(`gate pre-deploy --admin-url http://${await listen(proxy)} --wait 30s ${flag}`),
    ).toMatchObject({
      exitCode: 0,
      stderr: expect.stringMatching(printed),
    })
  })

  it.for([
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)('names its finding, and runs nothing after %s', async ([signal, exitCode]) => {
    const args = await startWaiting()
    const { findings } = await readReport(`check ${args}`)
    // The earlier listeners belong to the test runner.
    const interrupt = vi.fn().mockImplementationOnce(() => process.listeners(signal).at(-1)?.(signal))
    const outcome = await deploy(`${args} --wait 30s`, interrupt)
    expect(outcome).toMatchObject({ exitCode, ran: [] })
    expect(outcome.stderr.split('\n')[0]).toContain(findings[0]?.summary)
  })
})

describe('a saved report', () => {
  it('does not get past a freeze that began after it', async () => {
    const { adminUrl } = await startCluster({ nodes: 1 })
    await run(`check pre-deploy --admin-url ${adminUrl} -o json=report.json`)
    const freeze = defineCheck({
      id: 'acme/no-freeze',
      should: 'there is no freeze',
      facts: { step: facts.step },
      run: ({ report }) => report('Deployments are frozen'),
    })
    vi.stubGlobal('acme', definePlugin('acme', [freeze]))
    onTestFinished(() => void vi.unstubAllGlobals())
    writeFileSync('acme.mjs', 'export default acme')
    writeJson('frozen.json', { plugins: ['./acme.mjs'], enforceCustomChecks: true })
    expect(await exitCodes('gate pre-deploy --report report.json', '', '--config frozen.json')).toEqual([
      0, 1,
    ])
    expect(await exitCodes(`check pre-deploy --admin-url ${adminUrl}`, '', '--config frozen.json')).toEqual([
      0, 1,
    ])
  })

  it('must include the selected checks', async () => {
    setClockToSnapshots()
    await run(`check ${passing} -o json=report.json`)
    expect(
      await exitCodes('gate --report report.json', 'health/node-alive', 'health/metadata-quorum'),
    ).toEqual([0, 3])
  })

  it.for([
    [50, '--report report.json', 0],
    [70, '--report report.json', 3],
    [70, '--from healthy.json', 3],
  ] as const)('passes %i minutes later with %s only if it is recent', async ([minutes, file, exitCode]) => {
    const report = await readReport(`check ${passing}`)
    writeJson('report.json', report)
    vi.spyOn(Date, 'now').mockReturnValue(Date.parse(report.run.endedAt) + minutes * 60_000)
    const ran = exitCode === 0 ? ['command'] : ['on-fail']
    expect(await deploy(`health/node-alive ${file}`)).toMatchObject({ exitCode, ran })
    expect(await exitCodes(`gate health/node-alive ${file}`, '')).toEqual([exitCode])
  })

  it.for([
    [-1, 0, /^report\.json .* old/],
    [-3, 3, /^report\.json .* old/],
    [0.01, 0, /^report\.json .* ahead/],
  ] as const)('from %d hours after now exits with %i', async ([hours, exitCode, age]) => {
    const report = await readReport(`check ${passing}`)
    vi.spyOn(Date, 'now').mockReturnValue(Date.parse(report.run.endedAt) - hours * 3_600_000)
    writeJson('report.json', report)
    writeJson(configFile, { profiles: { default: { policy: { maxAge: '2h' } } } })
    expect(await run('gate health/node-alive --report report.json')).toMatchObject({
      exitCode,
      stderr: expect.stringMatching(age),
    })
  })
})
