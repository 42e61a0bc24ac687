import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import type { Workload } from '@restate-preflight/testkit/traffic'

const header = 'start_ms,duration_ms,status,handler'

/** The first call comes this long after the registration, so that no release is new. */
export const firstCallSeconds = 2 * 86_400

/** A workload for each handler in the files `*.csv` and `*.csv.gz`. The open calls of a handler named `…-waits` are suspended. */
export const readRecordings = (folder: string): readonly Workload[] => {
  const files = readdirSync(folder).filter((file) => /\.csv(\.gz)?$/.test(file))
  if (files.length === 0) throw new Error(`${folder} has no file *.csv or *.csv.gz.`)
  return files.flatMap((file) => {
    const bytes = readFileSync(join(folder, file))
    const [first, ...lines] = (file.endsWith('.gz') ? gunzipSync(bytes) : bytes)
      .toString()
      .trim()
      .split(/\r?\n/)
    if (first !== header) throw new Error(`${file}: the first line must be ${header}.`)
    const rows = lines.map((line, index) => {
      const [, start, duration, status, handler] = /^([\d.]+),([\d.]+),(\d+),(.*)$/.exec(line) ?? []
      if (handler === undefined) throw new Error(`${file}:${index + 2}: expected three numbers and a name.`)
      const call: Workload['calls'][number] = {
        at: firstCallSeconds + Number(start) / 1_000,
        takes: Number(duration) / 1_000,
        open: handler.endsWith('-waits') ? 'waiting' : 'in-step',
        ...(Number(status) >= 400 && { error: `[${status}] error` }),
      }
      return { handler, call }
    })
    return [...Map.groupBy(rows, ({ handler }) => handler)].map(([handler, own]) => ({
      name: `${file.split('.')[0]}/${handler}`,
      calls: own.map(({ call }) => call).sort((a, b) => a.at - b.at),
    }))
  })
}
