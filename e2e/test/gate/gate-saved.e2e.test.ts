// @module-tag commands
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { beforeAll, describe, expect, inject, it } from 'vitest'
import { repository } from '../../src/action-runner.ts'
import { preflight } from '../../src/preflight.ts'
import { renewRecording } from '../../src/recordings.ts'

/** How a gate treats snapshots and reports that were saved earlier. */
describe('a gate on a saved snapshot or report', () => {
  const recorded = (scenario: string) => join(repository, `packages/cli/test/recorded/${scenario}.json`)
  const file = (name: string) => join(inject('installation'), name)
  const gate = (...args: readonly string[]) => preflight(['gate', ...args, '--', 'echo', 'deployed'])

  describe('with a waiver that has expired since', () => {
    const waivers = () => ['--waivers', file('ended.yaml')]
    const accepting = ['--fail-on-unknown', 'never']
    const endedAt = Date.now() - 120_000
    const expires = new Date(endedAt + 60_000).toISOString()
    beforeAll(async () => {
      await writeFile(
        file('ended.yaml'),
        `waivers:\n  - id: repair\n    check: health/node-alive\n    reason: in repair\n    expires: ${expires}\n`,
      )
    })

    it('judges the snapshot as of its time, but does not run the command', async () => {
      const judged = ['--from', renewRecording('node-killed', endedAt), ...waivers(), ...accepting]
      const check = await preflight(['check', ...judged, '-o', `json=${file('waived.json')}`])
      expect(check.exitCode).toBe(0)
      const { exitCode, stdout, stderr } = await gate(...judged)
      expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' })
      const minute = expires.slice(0, 16).replace('T', ' ')
      expect(stderr.replaceAll('\n', ' ')).toContain(
        `health/node-alive (repair expired at ${minute} UTC); check again`,
      )
    })

    it('does not run the command for the report either, and shows the rule', async () => {
      const { exitCode, stdout, stderr } = await gate(
        '--report',
        file('waived.json'),
        '--explain',
        ...accepting,
      )
      expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' })
      expect(stderr).toMatch(/^✗ {2}waivers-in-force .*expired: repair {2}← decided$/m)
    })
  })

  describe('with a report that lacks checks of the profile, or is old', () => {
    const narrow = ['--select', 'health/node-alive']
    const reportOf = async (name: string, ...args: readonly string[]): Promise<string> => {
      await preflight(['check', '--from', renewRecording('healthy'), ...args, '-o', `json=${file(name)}`])
      return file(name)
    }

    it('does not run the command, and names the missing checks', async () => {
      const report = await reportOf('narrow.json', ...narrow)
      const { exitCode, stdout, stderr } = await gate('pre-deploy', '--report', report)
      expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' })
      expect(stderr.replaceAll('\n', ' ')).toMatch(
        /Inconclusive: not in the report: \S+\/\S+, \S+\/\S+, \S+\/\S+ and \d+ more (?:· )?exit 3\b/,
      )
      expect((await gate(...narrow, '--report', report)).stdout).toBe('deployed')
    })

    it('does not run the command for an old report, and says what to do', async () => {
      await preflight(['check', '--from', recorded('healthy'), '-o', `json=${file('old.json')}`])
      const { exitCode, stdout, stderr } = await gate('--report', file('old.json'))
      expect({ exitCode, stdout }).toEqual({ exitCode: 3, stdout: '' })
      expect(stderr.replaceAll('\n', ' ')).toContain('is older than 1h; check again, or raise policy.maxAge')
    })

    it('runs the command for a report of the same profile', async () => {
      const report = await reportOf('wide.json', 'pre-deploy')
      const { exitCode, stdout } = await gate('pre-deploy', '--report', report)
      expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: 'deployed' })
    })
  })
})
