// @module-tag side-by-side
/** Cron sends a mail for any output, so a quiet run on a healthy cluster must print no line that the earlier release has not printed. */
import { mkdtemp, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { defaultVersion, type LocalNode } from '@restate-preflight/local-cluster'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { apartFromPace, fixture, preflight } from '../../src/preflight.ts'
import { patientGossip } from '../gate/healthy-setups.ts'
import { startShop } from '../gate/shop.ts'
import { installEarlier, lacksEarlier } from './earlier-release.ts'

const lines = [
  'check',
  'check audit --record',
  'check audit -o html=report.html',
  'check maintenance',
  'gate pre-deploy',
  'gate maintenance',
  'gate pre-deploy --wait 1m',
  'status',
  'wait --for serving',
]

const variables: Readonly<Record<string, (node: LocalNode) => Readonly<Record<string, string>>>> = {
  'no variables': () => ({}),
  'the variable of restatectl': ({ address }) => ({ RESTATECTL_ADDRESS: address }),
  'the URL of the restate CLI': ({ adminUrl }) => ({
    RESTATE_ADMIN_URL: adminUrl,
    RESTATE_AUTH_TOKEN: 'any',
  }),
  'an environment of the restate CLI': () => ({
    RESTATE_CLI_CONFIG: 'cli.toml',
    RESTATE_ENVIRONMENT: 'shop',
  }),
  'the variables of both': ({ address, adminUrl }) => ({
    RESTATECTL_ADDRESS: address,
    RESTATE_ADMIN_URL: adminUrl,
  }),
}

/** Without numbers, which differ between any two runs. */
const listLines = (text: string): string[] => text.replaceAll(/\d[\d.]*(?: ?m?s\b)?/g, '0').split('\n')

// Skipped only without EARLIER_PACKAGE, which the output shows, and never with CI=true.
describe.skipIf(lacksEarlier())('quiet runs of this build and of an earlier release', () => {
  const running = new AsyncDisposableStack()
  let earlierProgram: string
  let node: LocalNode
  beforeAll(async () => {
    earlierProgram = await installEarlier()
    const shop = await startShop({ version: defaultVersion, nodes: 3, env: patientGossip }, running)
    node = shop.cluster.node('n1')
  })
  afterAll(() => running.disposeAsync())

  describe.for(Object.entries(variables))('with %s', ([, listVariables]) => {
    const runQuietly = async (line: string, flags: readonly string[], program?: string) => {
      const cwd = await mkdtemp(fixture('quiet-'))
      await writeFile(join(cwd, 'cli.toml'), `[shop]\nadmin_base_url = "${node.adminUrl}"\n`)
      const args = [...line.split(' '), '-q', ...flags]
      if (/^(check|gate)/.test(line)) args.push(...apartFromPace)
      return preflight(args, { cwd, program, env: { XDG_STATE_HOME: cwd, ...listVariables(node) } })
    }

    it.for(lines)('%s', async (line) => {
      const ways = [['-s', node.address]]
      if (!line.includes('maintenance')) ways.push(['--admin-url', node.adminUrl])
      if (!line.includes('maintenance') && 'RESTATE_ADMIN_URL' in listVariables(node)) ways.push([])
      for (const flags of ways) {
        const earlier = await runQuietly(line, flags, earlierProgram)
        const today = await runQuietly(line, flags)
        expect.soft(today.exitCode, `${flags[0]}: ${today.stdout}${today.stderr}`).toBe(0)
        for (const stream of ['stdout', 'stderr'] as const) {
          const known = new Set(['', ...listLines(earlier[stream])])
          const added = listLines(today[stream]).filter((text) => !known.has(text))
          expect.soft(added, `${flags[0]}: ${stream} was "${earlier[stream]}"`).toEqual([])
        }
      }
    })
  })
})
