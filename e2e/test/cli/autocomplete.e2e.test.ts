// @module-tag commands
import { writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { execa } from 'execa'
import { describe, expect, inject, it } from 'vitest'
import { binary, fixture } from '../../src/preflight.ts'
import { onTerminal } from '../../src/terminal.ts'

/** What an interactive shell prints for a typed line. */
const typed = (shell: string, line: string): Promise<string> =>
  onTerminal(shell, ['-i'], {
    typed: `${line}\nexit\n`,
    env: {
      HOME: inject('installation'),
      ZDOTDIR: inject('installation'),
      PATH: `${dirname(binary())}:${process.env['PATH'] ?? ''}`,
    },
  })

describe('completion', () => {
  it.for(['bash', 'zsh'])('completes commands, a flag and a file in %s', async (shell, { skip }) => {
    const { exitCode } = await execa(shell, ['--version'], { reject: false })
    skip(exitCode !== 0, `${shell} is not installed`)
    await writeFile(fixture(`.${shell}rc`), `source <(restate-preflight autocomplete ${shell})\n`)
    const printed = await typed(shell, 'restate-preflight conf\tval\t--conf\twith-local\t')
    expect(printed).toContain('/with-local-plugin.config.yaml: valid.')
  })
})
