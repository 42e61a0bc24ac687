import { cliPath, installEarlierPackage } from '@restate-preflight/local-cluster/harness'

/** The bin script of this checkout, and then that of the package file after `--against`, which is installed into the folder. */
export const buildsToCompare = async (
  file: string | undefined,
  folder: string,
): Promise<readonly string[]> => {
  if (file === undefined) {
    console.log('To look for regressions, add --against with the package file of an earlier release.')
    return [cliPath]
  }
  return [cliPath, await installEarlierPackage(file, folder)]
}

/** The median of each column of these rounds. */
export const medians = async (
  rounds: number,
  measure: () => Promise<readonly number[]>,
): Promise<readonly number[]> => {
  const rows: (readonly number[])[] = []
  while (rows.length < rounds) rows.push(await measure())
  return (rows[0] ?? []).map(
    (_, column) => rows.map((row) => row[column] ?? NaN).sort((a, b) => a - b)[Math.floor(rounds / 2)] ?? NaN,
  )
}

/** The fields of a figure from one value for each build. */
export const compared = ([value = NaN, earlier]: readonly number[]): {
  readonly value: number
  readonly earlier: number | null
} => ({ value, earlier: earlier ?? null })

/** Measures one build after the other. */
export const inTurn = async <T>(
  all: readonly T[],
  measure: (one: T) => Promise<number>,
): Promise<readonly number[]> => {
  const values: number[] = []
  for (const one of all) values.push(await measure(one))
  return values
}
