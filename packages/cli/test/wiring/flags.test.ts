/** Each flag of `check` and `gate` changes a result. */
import { existsSync, globSync, readFileSync } from 'node:fs'
import { facts } from '@restate-preflight/core'
import { clusterBuilder, testTime } from '@restate-preflight/testkit'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import Check from '../../src/commands/check.ts'
import Gate from '../../src/commands/gate/gate.ts'
import { connectionTests, type FlagTests } from './connection-flags.ts'
import {
  configFile,
  deploy,
  enterWorkspace,
  exitCodes,
  readJson,
  readReport,
  run,
  setClockToSnapshots,
  startCluster,
  writeJson,
} from './workspace.ts'

beforeEach(enterWorkspace)

const failing = 'health/node-alive --from node-killed.json'

const readScreen = async (line: string): Promise<string> => {
  const { stdout, stderr } = await run(line)
  return stdout + stderr
}

const sharedTests: FlagTests = {
  ...connectionTests,
  '--from': async (command) => {
    setClockToSnapshots()
    expect(
      await exitCodes(`${command} health/node-alive --from`, 'healthy.json', 'node-killed.json', 'gone.json'),
    ).toEqual([0, 1, 2])
  },
  '--config --fail-on': async (command) => {
    setClockToSnapshots()
    writeJson('lax.json', { failOn: 'critical' })
    expect(
      await exitCodes(`${command} ${failing}`, '--config lax.json', '--config lax.json --fail-on high'),
    ).toEqual([0, 1])
  },
  '--service': async (command) => {
    setClockToSnapshots()
    const line = `${command} --select health/node-alive --from healthy.json --service Cart`
    expect(await exitCodes(line, '', 'pre-deploy')).toEqual([2, 0])
  },
  '--select --skip': async (command) => {
    setClockToSnapshots()
    const line = `${command} health/metadata-quorum --from node-killed.json --select health/node-alive`
    expect(await exitCodes(line, '', '--skip health/node-alive')).toEqual([1, 0])
  },
  '--fail-on-unknown': async (command) => {
    vi.spyOn(Date, 'now').mockReturnValue(Date.parse(testTime))
    writeJson('gap.json', clusterBuilder().lose(facts.partitionTable).build())
    expect(await exitCodes(`${command} consistency --from gap.json`, '', '--fail-on-unknown never')).toEqual([
      3, 0,
    ])
  },
  '--confirm': async (command) => {
    const confirm = async (mode: string) =>
      (await readReport(`${command} ${failing} --confirm ${mode}`)).findings[0]?.confirmation
    expect([await confirm('findings'), await confirm('off')]).toEqual(['confirmed', 'unconfirmed'])
  },
  '--settle': async (command) => {
    const cluster = await startCluster({ nodes: 1, from: 'waiting' })
    await cluster.provision()
    const line = `${command} provisioning -s ${cluster.node('n1').address}`
    const [atOnce, later] = [await readReport(line), await readReport(`${line} --settle 1m --timeout 200ms`)]
    expect([atOnce.run.aborted, later.run.aborted]).toEqual([false, true])
  },
  '--waivers': async (command) => {
    setClockToSnapshots()
    const expires = new Date(Date.now() + 3_600_000)
    writeJson('own.json', {
      version: 1,
      waivers: [{ id: 'disk', check: 'health/node-alive', reason: 'a new disk', expires }],
    })
    expect(await exitCodes(`${command} ${failing}`, '', '--waivers own.json')).toEqual([1, 0])
  },
  '--record --history': async (command) => {
    const { addresses } = await startCluster({ nodes: 1 })
    const line = `${command} health/node-alive -s ${addresses[0]} --history own.db`
    await run(line)
    expect(globSync('**/*.db')).toEqual([])
    await run(`${line} --record`)
    expect(globSync('**/*.db')).toEqual(['own.db'])
  },
  '--output': async (command) => {
    const { stdout } = await run(`${command} ${failing} --output junit --output json=report.json`)
    expect(stdout).toContain('<failure')
    expect(readJson('report.json')).toMatchObject({ gate: { exitCode: 1 } })
  },
  '--problems': async (command) => {
    setClockToSnapshots()
    const line = `${command} health/node-alive --from healthy.json -o json=report.json`
    expect(await readScreen(line)).not.toBe('')
    expect(await readScreen(`${line} --problems`)).toBe('')
    expect(await readScreen(`${command} ${failing} --problems`)).toContain('n3')
  },
  '--verbose': async (command) => {
    const line = `${command} tag:nodes --from healthy.json`
    expect(await readScreen(line)).not.toContain('node-alive')
    expect(await readScreen(`${line} --verbose`)).toContain('node-alive')
  },
  '--no-color': async (command) => {
    vi.stubEnv('FORCE_COLOR', '1')
    expect(await readScreen(`${command} ${failing}`)).toContain('\u001b[')
    expect(await readScreen(`${command} ${failing} --no-color`)).not.toContain('\u001b[')
  },
}

const checkTests: FlagTests = {
  '--all': async () => {
    const [good, bad] = [await startCluster({ nodes: 1 }), await startCluster({ nodes: 1, from: 'waiting' })]
    writeJson(configFile, {
      clusters: { good: { addresses: good.addresses }, bad: { addresses: bad.addresses } },
    })
    expect(await exitCodes('check provisioning --all', '-o json=all.json')).toEqual([1])
    expect(readJson('all.json')).toMatchObject({
      reports: [
        { run: { cluster: 'bad' }, gate: { exitCode: 1 } },
        { run: { cluster: 'good' }, gate: { exitCode: 0 } },
      ],
    })
  },
  '--save-snapshot --since': async () => {
    const [before, after] = [await startCluster({ nodes: 1 }), await startCluster({ nodes: 1 })]
    // Each start raises the version of the nodes configuration.
    await before.upgrade('n1', '1.8.1')
    await before.settle()
    const line = 'check consistency -s'
    expect(
      await exitCodes(`${line} ${before.addresses[0]}`, '--save-snapshot before.json', '--since before.json'),
    ).toEqual([0, 0])
    expect(await exitCodes(`${line} ${after.addresses[0]}`, '', '--since before.json')).toEqual([0, 1])
  },
}

const gateTests: FlagTests = {
  '--wait': async () => {
    const cluster = await startCluster({ nodes: 1, from: 'waiting' })
    const args = `provisioning -s ${cluster.node('n1').address}`
    expect(await deploy(args)).toMatchObject({ exitCode: 1, ran: ['on-fail'] })
    const provision = vi
      .fn()
      .mockImplementationOnce(() =>
        cluster.run([{ do: 'provision', node: 'n1' }, { do: 'settle' }, { do: 'advance', ms: 600_000 }]),
      )
    expect(await deploy(`${args} --wait 30s`, provision)).toMatchObject({ exitCode: 0, ran: ['command'] })
  },
  '--on-fail': async () => {
    const script = 'echo $RESTATE_PREFLIGHT_VERDICT $RESTATE_PREFLIGHT_EXIT_CODE > seen; exit 9'
    expect(await exitCodes(`gate ${failing}`, `--on-fail "${script}"`)).toEqual([1])
    expect(readFileSync('seen', 'utf8')).toBe('failing 1\n')
  },
  '--explain': async () => {
    expect(await readScreen(`gate ${failing}`)).not.toContain('checks-judged')
    expect(await readScreen(`gate ${failing} --explain`)).toMatch(/^✗ +fail-on [^]*^✓ +checks-judged/m)
  },
  '--report': async () => {
    setClockToSnapshots()
    await run(`check ${failing} -o json=report.json`)
    expect(
      await exitCodes(
        'gate health/node-alive --report report.json',
        '',
        '--fail-on critical -- touch deployed',
      ),
    ).toEqual([1, 0])
    expect(existsSync('deployed')).toBe(true)
  },
}

describe.for([
  ['check', Check.flags, { ...sharedTests, ...checkTests }],
  ['gate', Gate.flags, { ...sharedTests, ...gateTests }],
] as const)('%s', ([command, flags, tests]) => {
  it('has a test for each flag', () => {
    const tested = Object.keys(tests).flatMap((names) => names.split(' '))
    expect(tested.toSorted()).toEqual(
      Object.keys(flags)
        .map((name) => `--${name}`)
        .toSorted(),
    )
  })

  it.for(Object.entries(tests))('follows %s', ([, test]) => test(command))
})
