/** What programs can read of a run, and how that differs between two releases. */

export interface Observed {
  readonly exitCode: number | undefined
  readonly json: string
  /** In the text format of Prometheus. Empty for commands without that format. */
  readonly metrics: string
}

export interface Differences {
  /** Fields and samples that are gone, and samples with another value. */
  readonly broken: readonly string[]
  readonly added: readonly string[]
}

/** Real clusters change by themselves, so only what all runs of the earlier release agree on is compared. */
export const findDifferences = (earlier: readonly Observed[], today: Observed): Differences => {
  const [before = new Map<string, null>(), ...controls] = earlier.map(listReadable)
  const after = listReadable(today)
  const broken: string[] = []
  for (const [name, value] of before) {
    if (controls.some((control) => control.get(name) !== value)) continue
    if (!after.has(name)) broken.push(`${name} is gone`)
    else if (value !== null && after.get(name) !== null && after.get(name) !== value)
      broken.push(`${name}: ${value} → ${after.get(name)}`)
  }
  const isNew = (name: string): boolean => [before, ...controls].every((one) => !one.has(name))
  return { broken, added: [...after.keys()].filter(isNew) }
}

/** The type of each field, and the value of each sample. Null fits any other. */
const listReadable = ({ json, metrics }: Observed): ReadonlyMap<string, string | null> =>
  new Map([...listFields(JSON.parse(json), ''), ...listSamples(metrics)])

type Entry = readonly [name: string, value: string | null]

/** The elements of a list share a path, unless they have a name. */
const listFields = (value: unknown, path: string): readonly Entry[] => {
  if (value === null) return [[path, null]]
  if (Array.isArray(value))
    return [[path, 'list'], ...value.flatMap((one) => listFields(one, `${path}[${nameOf(one)}]`))]
  if (typeof value !== 'object') return [[path, typeof value]]
  const fields = Object.entries(value).flatMap(([name, one]) => listFields(one, `${path}.${name}`))
  return [[path, 'object'], ...fields]
}

const nameOf = (element: unknown): string => (element as { readonly name?: string } | null)?.name ?? ''

/** Their values differ between any two runs. */
const measured = /^restate_preflight_(?:run_(?!aborted)|handler_(?!outage)|store_member_(?!weak|leader))/u
/** These only exist if a node happens to have read or written while the command ran. */
const occasional = /^restate_preflight_store_member_(?:fsync|read)_seconds/u

const listSamples = (metrics: string): readonly Entry[] => {
  const samples: Entry[] = []
  for (const [, series = '', value = ''] of metrics.matchAll(/^(\w+(?:\{.*\})?) (\S+)$/gmu)) {
    // Each run has its own proxy, and each release its own version.
    const name = series.replaceAll(/(?<=address="[^"]*):\d+|(?<=_build_info\{.*version=")[^"]+/gu, '')
    if (!occasional.test(name)) samples.push([name, measured.test(name) ? null : value])
  }
  return samples
}
