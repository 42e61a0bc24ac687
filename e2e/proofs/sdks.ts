/**
 * Builds the services in `e2e/sdks`, and compares the answers of the commands with what their callers get on a real server.
 *
 *   npm run proof -- sdks [--sdks go,java-17,go@1.0.3 --parts changes,replays,traffic --record]
 *
 * `--record` updates the fixtures of the unit tests. Exit code 2 for a pass that was followed by harm, or a replay that did harm. Exit
 * code 1 for other wrong answers.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { markdownTable } from '@restate-preflight/core/host'
import { proveChanges } from './sdks/changes.ts'
import { proveReplays } from './sdks/replays.ts'
import { discover, startRevision } from './sdks/revisions.ts'
import { type Findings, openStage, type Stage } from './sdks/stage.ts'
import { type Command, toolchainAt, toolchains } from './sdks/toolchains.ts'
import { proveTraffic } from './sdks/traffic.ts'

interface Part {
  readonly prove: (stage: Stage) => Promise<Findings & { readonly recorded?: object }>
  readonly maxAttempts: number
  /** The package whose tests read what this part records. */
  readonly readBy?: string
}

const allParts = new Map<string, Part>([
  ['changes', { prove: proveChanges, maxAttempts: 3, readBy: 'deployments' }],
  ['replays', { prove: proveReplays, maxAttempts: 3, readBy: 'cluster' }],
  ['traffic', { prove: proveTraffic, maxAttempts: 200 }],
])

const { values: options } = parseArgs({
  options: {
    sdks: { type: 'string', default: [...toolchains.keys()].join(',') },
    parts: { type: 'string', default: [...allParts.keys()].join(',') },
    record: { type: 'boolean', default: false },
  },
})

const chosen = <T>(
  all: ReadonlyMap<string, T>,
  text: string,
  other?: (name: string) => T | undefined,
): readonly (readonly [string, T])[] =>
  text.split(',').map((name) => {
    const found = all.get(name) ?? other?.(name)
    if (found === undefined)
      throw new Error(`Unknown name "${name}". Use one of: ${[...all.keys()].join(', ')}.`)
    return [name, found]
  })

const parts = chosen(allParts, options.parts)
const results: (Findings & { readonly name: string; readonly part: string })[] = []

const proveService = async (name: string, command: Command): Promise<void> => {
  await using before = await startRevision(command, 0)
  await using after = await startRevision(command, 1)
  const { sdk } = await discover(before.uri)
  for (const [part, { prove, maxAttempts, readBy }] of parts) {
    await using stage = await openStage(before, after, maxAttempts)
    const { recorded, ...findings } = await prove(stage)
    results.push({ name, part, ...findings })
    for (const text of [...findings.harmful, ...findings.wrong]) console.log(`WRONG ${name}: ${text}`)
    if (!options.record || readBy === undefined) continue
    const folder = join(import.meta.dirname, '../../packages', readBy, 'test/recorded/sdks')
    const lines = Object.entries({ sdk, ...recorded }).map((pair) =>
      pair.map((one) => JSON.stringify(one)).join(': '),
    )
    mkdirSync(folder, { recursive: true })
    writeFileSync(join(folder, `${name}.json`), `{\n${lines.join(',\n')}\n}\n`)
  }
}

const built = new Map<string, Command>()
for (const [name, build] of chosen(toolchains, options.sdks, toolchainAt)) {
  console.log(`Building ${name}`)
  built.set(name, await build())
}

/** The parts mostly wait, so several services are tested at once. */
const concurrency = 5
const queue = built.entries()
const work = async (): Promise<void> => {
  for (const [name, command] of queue)
    await proveService(name, command).catch((error: unknown) => {
      console.error(`FAILED ${name}:`, error)
      process.exitCode = 1
    })
}
await Promise.all(Array.from({ length: concurrency }, work))

const sorted = results.toSorted((a, b) => a.name.localeCompare(b.name))
for (const [part, rows] of Map.groupBy(sorted, (row) => row.part)) {
  const cells = rows.map((row) => [row.name, ...Object.values(row.cells).map(String)])
  console.log(`\n${part}\n${markdownTable(['service', ...Object.keys(rows[0]?.cells ?? {})], cells)}`)
}
if (results.some(({ harmful }) => harmful.length > 0)) process.exitCode = 2
else if (results.some(({ wrong }) => wrong.length > 0)) process.exitCode = 1
