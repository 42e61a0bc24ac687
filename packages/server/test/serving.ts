import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ServeSettings } from '@restate-preflight/config'
import type { Report } from '@restate-preflight/engine'
import { type History, historyAt } from '@restate-preflight/history'
import { onTestFinished, vi } from 'vitest'
import { serveClock } from '../src/clock.ts'
import { serve, type ServeInput } from '../src/serve.ts'
import type { WatchedCluster, Setup } from '../src/setup.ts'

export const settings: ServeSettings = {
  listen: { host: '127.0.0.1', port: 0 },
  grpc: null,
  token: null,
  tls: {},
  alerts: [],
  url: null,
  heartbeat: null,
  labels: [],
}

export const explain: Setup['explain'] = async () => null

export const eventually = <T>(assert: () => T | Promise<T>): Promise<T> =>
  vi.waitFor(assert, { timeout: 20_000 })

/** A folder with a history and a configuration file, for the time of a test. */
export const workplace = () => {
  const folder = mkdtempSync(join(tmpdir(), 'preflight-serve-'))
  const history = historyAt(join(folder, 'history.db'), { synchronous: 'normal' })
  const configFile = join(folder, 'config.yaml')
  writeFileSync(configFile, '')
  onTestFinished(async () => {
    await history[Symbol.asyncDispose]()
    rmSync(folder, { recursive: true })
  })
  return { folder, history, configFile }
}

/** A cluster whose checks return the reports of a function, and are recorded like real ones. */
export const watchedClusterOf = (
  name: string,
  history: History,
  read: (signal: AbortSignal) => Promise<Report>,
  timeoutMs = 60_000,
): WatchedCluster => ({
  name,
  key: name,
  label: null,
  complete: (report) => report,
  schedules: [
    {
      profile: 'default',
      intervalMs: 200,
      timeoutMs,
      variant: '',
      failsOn: () => true,
      check: async ({ signal, watched, onUnrecorded }) => {
        const report = await read(signal)
        if (!signal.aborted) await history.record({ report, watched }).catch(onUnrecorded)
        return report
      },
    },
  ],
})

/** Serves until it is disposed. */
export const started = async (history: History, setup: Setup, input: Partial<ServeInput> = {}) => {
  const stopping = new AbortController()
  const lines: string[] = []
  const firstLine = Promise.withResolvers<void>()
  const ended = serve({
    setup,
    source: { file: null, load: async () => ({ ...setup, needRestart: [] }) },
    tls: {},
    history,
    clock: serveClock(),
    assets: join(import.meta.dirname, 'assets'),
    earlierAlertsFile: '',
    signal: stopping.signal,
    log: (line) => {
      lines.push(line)
      firstLine.resolve()
    },
    ...input,
  })
  // A `vi.waitFor` that lost this race would keep polling, and advance the fake timers of later tests.
  await Promise.race([ended, firstLine.promise])
  const [, url = '', grpc = ''] = /(http:\S+)(?:.* at (\S+))?/u.exec(lines[0] ?? '') ?? []
  return {
    url,
    grpc,
    lines,
    text: async (path: string) => (await fetch(url + path)).text(),
    [Symbol.asyncDispose]: async () => {
      stopping.abort('SIGTERM')
      await ended
    },
  }
}
