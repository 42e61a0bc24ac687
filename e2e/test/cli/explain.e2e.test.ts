// @module-tag commands
import { readFile, writeFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'
import { recording } from '../../src/recordings.ts'

/** No cluster and no network. This address must not be contacted. */
const explain = (...words: readonly string[]) =>
  preflight(['explain', ...words], { env: { RESTATE_PREFLIGHT_ADDRESS: 'http://127.0.0.1:1' } })

describe('explain', () => {
  it.each(['RP4001', 'rp4001'])('prints the page of the code %s', async (word) => {
    const { exitCode, stdout, stderr } = await explain(word)
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' })
    expect(stdout).toMatch(/^# RP4001 metadata store not provisioned here\n/)
    const headings = [...stdout.matchAll(/^## (.*)$/gm)].map(([, heading]) => heading)
    expect(headings).toEqual(['How it appears', 'What to do', "In the node's log", 'Related checks'])
    expect(stdout).toContain('Metadata store has not been provisioned yet')
    expect(stdout).not.toContain('<!--')
  })

  it('prints the page of a check', async () => {
    const explained = await explain('health/metadata-quorum')
    expect(explained).toMatchObject({ exitCode: 0, stderr: '' })
    expect(explained.stdout).toMatch(/^# health\/metadata-quorum\n[^#]*\nseverity /)
  })

  it('prints the page of a check whose plugin is not in the configuration', async () => {
    const { stdout } = await explain('services/deployments-answer')
    expect(stdout).toMatch(/^# services\/deployments-answer\n/)
  })

  it('prints a page of the reference without the markup of its tables', async () => {
    const { exitCode, stdout } = await explain('limits')
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(/^# Limits/)
    expect(stdout).not.toMatch(/^\|/m)
  })

  it('explains the error that was just printed', async () => {
    const { stderr } = await preflight(['check', '-s', 'ftp://127.0.0.1'])
    const [, command = ''] = /more: restate-preflight (explain RP\d{4})/.exec(stderr) ?? []
    const { exitCode, stdout } = await preflight(command.split(' '))
    expect(exitCode).toBe(0)
    expect(stdout).toMatch(/^# RP1001 malformed address\n/)
  })

  it('explains a code even if the configuration is invalid', async () => {
    const file = fixture('broken-for-explain.json')
    await writeFile(file, '{ "plugins": [')
    expect(await explain('RP1005', '--config', file)).toMatchObject({ exitCode: 0 })
    expect(await explain('health/node-alive', '--config', file)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('RP1005'),
    })
  })

  it.each([
    ['RP4010x', 'RP1009', 'Did you mean "RP4010"?'],
    ['RP9999', 'RP1009', 'There is no page for "RP9999".'],
    ['health/node-alvie', 'RP1002', 'Did you mean "health/node-alive"?'],
    ['metadata-quorum', 'RP1009', 'Did you mean "health/metadata-quorum"?'],
    ['compat', 'RP1009', 'Did you mean "compatibility"?'],
    ['../limits', 'RP1002', 'There is no check'],
    ['toString', 'RP1009', 'There is no page for "toString".'],
  ])('rejects %s with %s', async (word, code, hint) => {
    const { exitCode, stdout, stderr } = await explain(word)
    expect({ exitCode, stdout }).toEqual({ exitCode: 2, stdout: '' })
    expect(stderr).toContain(code)
    expect(stderr).toContain(hint)
  })

  it.each([
    ['grade', /^# Grades/],
    ['lifecycle', /^# Lifecycle\n/],
    ['about-lifecycle', /^# States of clusters and nodes\n/],
    ['health', /^# health\n[^]*`health\/node-alive`/],
    ['provisioning', /^# provisioning[^]*`provisioning\/cluster-provisioned`/],
    ['pre-deploy', /^# pre-deploy\n[^]*Advisory findings of services/],
    ['audit', /^# audit\n[^]*medium severity or higher/],
    ['facts.ident', /^# node\.ident\n[^]*`clusterName`/],
  ])('knows %s', async (word, page) => {
    expect(await explain(word)).toMatchObject({ exitCode: 0, stdout: expect.stringMatching(page) })
  })

  it('knows a custom plugin, and its check without a page', async () => {
    const config = ['--config', fixture('standalone/restate-preflight.config.yaml')]
    expect((await explain('acme', ...config)).stdout).toContain('`acme/enough-workers`')
    expect((await explain('acme/enough-workers', ...config)).stdout).toMatch(
      /^# acme\/enough-workers\n[^]*severity/,
    )
    expect((await preflight(['checks', 'list', 'acme', ...config])).stdout).toMatch(
      /^acme · 1 check\n {2}acme\/.*$/,
    )
  })

  it('prints a fact of a snapshot as JSON, and names what is unavailable', async () => {
    const from = ['--from', recording('node-killed')]
    const [ofNodes, ofCluster, missing, noFact] = await Promise.all([
      explain('facts.ident', ...from),
      explain('facts.nodesConfiguration', ...from),
      explain('facts.step', ...from),
      explain('grade', ...from),
    ])
    expect(Object.keys(JSON.parse(ofNodes.stdout) as object)).toEqual(['N1', 'N2'])
    expect(ofNodes.stderr).toMatch(/^N3 is unavailable: .*RP2101/)
    expect(JSON.parse(ofCluster.stdout)).toMatchObject({ clusterName: 'shop' })
    expect([ofNodes, missing, noFact].map(({ exitCode }) => exitCode)).toEqual([0, 3, 2])
  })

  it('lists the guides without an argument, and prints each of them', async () => {
    const { exitCode, stdout } = await explain()
    const names = Array.from(stdout.matchAll(/\(`explain\s+(\S+)`\)/g), ([, name = '']) => name)
    expect(exitCode).toBe(0)
    expect(names.slice(0, 4)).toEqual(['get-started', 'gate-a-pipeline', 'audit-a-cluster', 'write-a-check'])
    expect(names).toContain('limits')
    for (const name of names)
      expect(await explain(name), name).toEqual({
        exitCode: 0,
        stderr: '',
        stdout: expect.stringMatching(/^# /),
      })
  })

  it('requires an argument with --from', async () => {
    expect(await explain('--from', recording('node-killed'))).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('RP1007'),
    })
  })

  it('prints an example file unchanged', async () => {
    const file = new URL('../../../docs/examples/recipes/restate-preflight.timer', import.meta.url)
    expect((await explain('audit-a-cluster')).stdout).toMatch(/`explain\s+restate-preflight\.timer`/)
    expect(`${(await explain('restate-preflight.timer')).stdout}\n`).toBe(await readFile(file, 'utf8'))
  })

  it.each([
    ['after a profile of the same name', '{ "profiles": { "upgrade": {} } }', /^# upgrade\n[^]*\n# Upgrade/],
    ['if the configuration is invalid', '{ "plugins": [', /^# Upgrade/],
    ['if a plugin is missing', '{ "plugins": ["./missing.mjs"] }', /^# Upgrade/],
  ])('prints a guide %s', async (_, config, page) => {
    const file = fixture('for-a-guide.json')
    await writeFile(file, config)
    expect(await explain('upgrade', '--config', file)).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(page),
    })
  })
})
