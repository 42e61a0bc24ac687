import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { cliPath, installEarlierPackage } from '@restate-preflight/local-cluster/harness'
import type { Comparison } from './goals.ts'

/** The bin script of this checkout, and then that of the package file after `--against`. */
export const buildsToCompare = async (): Promise<readonly string[]> => {
  const file = process.env['EARLIER_PACKAGE']
  if (file === undefined) {
    console.log('To look for regressions, add --against with the package file of an earlier release.')
    return [cliPath]
  }
  const folder = mkdtempDisposableSync(join(tmpdir(), 'bench-earlier-'))
  process.once('exit', folder.remove)
  return [cliPath, await installEarlierPackage(file, folder.path)]
}

/** Measures each build in each round, and compares the medians. An error of the earlier package only leaves it out. */
export const measureInTurn = async <Build, Name extends string>(
  [own, earlier]: readonly Build[],
  rounds: number,
  measure: (build: Build) => Promise<Readonly<Record<Name, number>>>,
): Promise<Readonly<Record<Name, Comparison>>> => {
  const ofOwn: Readonly<Record<Name, number>>[] = []
  const ofEarlier: typeof ofOwn = []
  const measureEarlier = async (round: number): Promise<void> => {
    if (earlier === undefined || ofEarlier.length < round) return
    try {
      ofEarlier.push(await measure(earlier))
    } catch (error) {
      console.log(`NOT COMPARED, because the earlier package fails: ${String(error).split('\n')[0]}`)
    }
  }
  // Whichever runs first also pays for the work that came before it.
  for (let round = 0; own !== undefined && round < rounds; round++) {
    if (round % 2 === 1) await measureEarlier(round)
    ofOwn.push(await measure(own))
    if (round % 2 === 0) await measureEarlier(round)
  }
  const compare = (name: Name): Comparison => {
    const [now, before] = [ofOwn.map((round) => round[name]), ofEarlier.map((round) => round[name])]
    if (before.length < rounds) return { value: median(now), earlier: null }
    return { value: median(now), earlier: median(before), best: Math.min(...now) }
  }
  const names = Object.keys(ofOwn[0] ?? {}) as Name[]
  return Object.fromEntries(names.map((name) => [name, compare(name)])) as Record<Name, Comparison>
}

export const median = (values: readonly number[]): number =>
  values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? NaN

/** The median of each column of these rounds. */
export const medians = async (
  rounds: number,
  measure: () => Promise<readonly number[]>,
): Promise<readonly number[]> => {
  const rows: (readonly number[])[] = []
  while (rows.length < rounds) rows.push(await measure())
  return (rows[0] ?? []).map((_, column) => median(rows.map((row) => row[column] ?? NaN)))
}

/** The fields of a figure from one value for each build. */
export const compared = ([value = NaN, earlier]: readonly number[]): Comparison => ({
  value,
  earlier: earlier ?? null,
})

/** Measures one build after the other. */
export const inTurn = async <T>(
  all: readonly T[],
  measure: (one: T) => Promise<number>,
): Promise<readonly number[]> => {
  const values: number[] = []
  for (const one of all) values.push(await measure(one))
  return values
}
