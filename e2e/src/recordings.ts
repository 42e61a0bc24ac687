import { randomUUID } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { fixture } from './preflight.ts'

/** A snapshot that was recorded from a real cluster, for `check --from`. */
export const recording = (scenario: string): string =>
  fileURLToPath(new URL(`../../packages/cli/test/recorded/${scenario}.json`, import.meta.url))

/** Writes a copy whose times end at `endsAt`, because `gate` does not pass an old snapshot. Returns its path. */
export const renewRecording = (scenario: string, endsAt: number = Date.now()): string => {
  const text = readFileSync(recording(scenario), 'utf8')
  const ageMs = endsAt - Date.parse((JSON.parse(text) as { readonly endedAt: string }).endedAt)
  const moveTime = (time: string): string => new Date(Date.parse(time) + ageMs).toISOString()
  const file = fixture(`${scenario}-${randomUUID()}.json`)
  writeFileSync(file, text.replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, moveTime))
  return file
}

/** The variables that stop the clock of the command at the end of a saved report, which `gate` then takes for a new one. */
export const stopClockAt = (report: object): Readonly<Record<string, string>> => {
  const { endedAt } = (report as { readonly run: { readonly endedAt: string } }).run
  return { NODE_OPTIONS: `--import=data:text/javascript,Date.now=()=>${Date.parse(endedAt)}` }
}
