import { pretty, statusPretty } from '@restate-preflight/reporters'
import { writeFileSync } from 'node:fs'
import { expect, it, onTestFinished } from 'vitest'
import { cluster, swappedLogs } from './ban-scenes.ts'
import { createCommands } from './every-command.ts'
import { temporaryFolder } from './folder.ts'

const recordAudit = async () => {
  const folder = await temporaryFolder()
  onTestFinished(async () => folder[Symbol.asyncDispose]())
  const history = { file: folder.file('history.db') }
  await createCommands(cluster(), { history }).check('audit', true)
  return { history }
}

const readScreens = async (commands: ReturnType<typeof createCommands>) =>
  [
    pretty(await commands.check('default')),
    pretty(await commands.check('pre-deploy')),
    statusPretty(await commands.status()),
  ].map((text) => text.replaceAll(/\s+/g, ' '))

const start = /Start restate-server|start the node/i

it('is not started while only the history shows damage', async () => {
  const config = await recordAudit()
  for (const screen of await readScreens(createCommands(swappedLogs().down('N3'), config))) {
    expect(screen).not.toMatch(start)
    expect(screen).toContain('restate-preflight check maintenance')
  }
  for (const screen of await readScreens(createCommands(cluster().down('N3'), config)))
    expect(screen).toMatch(start)
})

it('does not let that damage decide pre-deploy', async () => {
  const config = await recordAudit()
  const decide = async (own: object) => {
    const { gate, findings } = await createCommands(swappedLogs().down('N3'), own).check('pre-deploy')
    return { gate, findings: findings.map(({ fingerprint }) => fingerprint) }
  }
  expect(await decide(config)).toEqual(await decide({}))
})

it('is only started after can-i while the history cannot be read', async () => {
  const config = await recordAudit()
  writeFileSync(config.history.file, 'x'.repeat(4_096))
  const commands = createCommands(cluster().down('N3'), config)
  for (const screen of await readScreens(commands))
    expect(screen.split(start)[0]).toContain('restate-preflight can-i restart N3')
  expect((await commands.canI('restart', 'N3')).consequences).toEqual(['no-history'])
})
