import { writeFileSync } from 'node:fs'
import { loadConfig, resolveSettings } from '@restate-preflight/config'
import { describe, expect, it, vi } from 'vitest'
import { prepareStatus } from '../src/commands/status/checks.ts'
import { temporaryFolder } from './folder.ts'
import { judge, statusOf } from './judge.ts'
import { recordingOf, scenarios } from './scenarios.ts'

const { statusPretty } = await import('@restate-preflight/reporters')

describe('status', () => {
  it.each(scenarios)('lists failures exactly if check fails on %s', async (scenario) => {
    const [status, report] = [await statusOf(recordingOf(scenario)), await judge(recordingOf(scenario))]
    const fails = report.verdict === 'failing'
    expect(status.failures?.length !== 0).toBe(fails)
    expect(status.cluster.impact).toEqual(report.cluster.impact)
    expect(fails && statusPretty(status).startsWith('✓')).toBe(false)
  })

  it('only warns if a plugin cannot be loaded', async () => {
    await using folder = await temporaryFolder()
    writeFileSync(folder.file('restate-preflight.config.yaml'), 'plugins: [./missing.ts]\n')
    const loaded = await loadConfig({ cwd: folder.path, env: {} })
    const written = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    const stderr = { isTerminal: false, width: 100, color: false }
    const { prepared } = await prepareStatus(
      loaded,
      resolveSettings({ flags: {}, env: {}, config: loaded }),
      stderr,
    )
    expect(prepared.plan.planned).toEqual([])
    expect(written).toHaveBeenCalledWith(expect.stringMatching(/^No checks were run:\n✗ RP1101/))
  })
})
