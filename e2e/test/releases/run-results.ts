/*
 * Runs the command lines of `fixtures/releases/results.yaml`, and prints the output of each, followed by a line with its exit code.
 * Commands use default ports, so it needs a network of its own, which it creates.
 *
 *   run-results.ts LAUNCHER          each line in a process of its own, for any release
 *   run-results.ts dist/program.cjs  all lines in this process, which is much faster
 */
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join, relative, resolve } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { enterOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { startFixedCluster } from './fixed-clusters.ts'
import { resultFiles, results } from './results-table.ts'

const program = resolve(process.argv[2] ?? '')

/** Words as in a shell. Those before the command set variables. */
const parseLine = (line: string) => {
  const words = Array.from(line.matchAll(/"([^"]*)"|\S+/gu), ([word, quoted]) => quoted ?? word)
  const start = words.findIndex((word) => !/^[A-Z_]+=/u.test(word))
  const variables = words.slice(0, start).map((word) => word.split('=') as [string, string])
  return { variables: Object.fromEntries(variables), args: words.slice(start) }
}

const exitCodeOf = async (args: readonly string[], env: NodeJS.ProcessEnv): Promise<unknown> => {
  if (!program.endsWith('program.cjs')) {
    const options = { env, extendEnv: false, reject: false, stdio: 'inherit', timeout: 120_000 } as const
    return (await execa(process.execPath, [program, ...args], options)).exitCode
  }
  const { main } = createRequire(import.meta.url)(program) as {
    main(args: readonly string[]): Promise<void>
  }
  process.env = env
  process.exitCode = 0
  await main(args)
  return process.exitCode
}

/** `gate` does not pass an old report. Without a new date, that would hide the results of its other rules. */
const renewReport = (file: string): void => {
  const report = JSON.parse(gunzipSync(readFileSync(relative('renewed', file))).toString()) as { run: object }
  const renewed = { ...report, run: { ...report.run, endedAt: new Date().toISOString() } }
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, gzipSync(JSON.stringify(renewed)))
}

const runAll = async (folder: string): Promise<void> => {
  cpSync(new URL('../../fixtures/releases', import.meta.url), folder, { recursive: true })
  for (const [name, text] of Object.entries(resultFiles)) writeFileSync(join(folder, name), text)
  process.chdir(folder)
  // Simulated clusters do not change, so waiting and checking again would only cost time.
  const env = {
    PATH: process.env['PATH'],
    HOME: folder,
    RESTATE_PREFLIGHT_CONFIRM: 'off',
    RESTATE_PREFLIGHT_SETTLE: '0',
    RESTATE_PREFLIGHT_CONNECT_TIMEOUT: '60s',
    RESTATE_PREFLIGHT_RPC_TIMEOUT: '60s',
  }
  for (const [name, rows] of Map.groupBy(results, ({ cluster }) => cluster)) {
    await using _cluster = await startFixedCluster(name)
    for (const { run } of rows) {
      const { variables, args } = parseLine(run)
      for (const file of args.filter((arg) => arg.startsWith('renewed/'))) renewReport(file)
      const exitCode = await exitCodeOf(args, { ...env, ...variables })
      // The program redirects the console to stderr.
      process.stdout.write(`\n=> ${String(exitCode)} ${name}: ${run}\n`)
    }
  }
}

enterOwnNetwork()
// Each command adds listeners to the process and its streams.
for (const emitter of [process, process.stdout, process.stderr]) emitter.setMaxListeners(0)
const folder = mkdtempSync(join(tmpdir(), 'preflight-results-'))
await runAll(folder).finally(() => rmSync(folder, { recursive: true }))
process.stdout.write('', () => process.exit(0))
