import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { Config } from '@oclif/core'
import type { Report } from '@restate-preflight/engine'
import { vi } from 'vitest'
import Check from '../src/commands/check.ts'
import Gate from '../src/commands/gate/gate.ts'
import { temporaryFolder } from './folder.ts'

/** Runs `check` or `gate` in this process. Each file is passed with the flag of its name. `DEPLOY` is a command that leaves a trace. */
export const runInProcess = async (line: string, files: Readonly<Record<string, object>>) => {
  await using folder = await temporaryFolder()
  const flags = ['-o', `json=${folder.file('out.json')}`, '-o', `pretty=${folder.file('out.txt')}`]
  for (const [flag, content] of Object.entries({ config: {}, ...files })) {
    writeFileSync(folder.file(`${flag}.json`), JSON.stringify(content))
    flags.push(`--${flag}`, folder.file(`${flag}.json`))
  }
  const [name, ...words] = line
    .split(' ')
    .flatMap((word) => (word === 'DEPLOY' ? ['touch', folder.file('deployed')] : word))
  const config = await Config.load({
    root: folder.path,
    pjson: { name: 'test', version: '0.0.0', oclif: {} },
  })
  using write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  await new (name === 'gate' ? Gate : Check)(['--no-color', ...flags, ...words], config).run()
  const { exitCode } = process
  process.exitCode = undefined
  return {
    exitCode,
    hasDeployed: existsSync(folder.file('deployed')),
    report: JSON.parse(readFileSync(folder.file('out.json'), 'utf8')) as Report,
    screen: readFileSync(folder.file('out.txt'), 'utf8'),
    stderr: write.mock.calls.map(([text]) => String(text)).join(''),
  }
}
