import { nearestWord } from '@restate-preflight/config'
import type { Dump, Server } from './server.ts'
import { idOf, leafOf, type SettingPath, type Setting, tableOf } from '../read/setting.ts'

/** The keys that the user may have meant, for each ignored setting. There are several if nothing shows which one. */
export const meantKeys = async (
  server: Server,
  ignored: readonly Setting[],
  read: readonly Setting[],
  dump: Dump,
): Promise<ReadonlyMap<Setting, readonly SettingPath[]>> => {
  const dumped = [...dump.settings.values()].map(({ path }) => path)
  const leaves = new Set(dumped.map(leafOf))
  const open = ignored
    .filter(({ path }) => misspellingsOf(path, dumped).length === 0)
    .toSorted((a, b) => Number(leaves.has(leafOf(a.path))) - Number(leaves.has(leafOf(b.path))))
    .slice(0, maxGuessed)
  const known = [...dumped, ...(await optionalKeys(server, open, read, dump))]
  const taken = new Set(read.map(({ id }) => id))
  return new Map(ignored.map((setting) => [setting, meantBy(setting.path, known, taken)]))
}

/** The best matches among known keys. Keys that are `taken` are already set, so they are less likely. */
const meantBy = (
  path: SettingPath,
  known: readonly SettingPath[],
  taken: ReadonlySet<string>,
): readonly SettingPath[] => {
  const leaf = leafOf(path)
  const table = tableMeantBy(path.slice(0, -1), tablesOf(known))
  const siblings = known.filter((key) => table !== undefined && tableOf(key) === idOf(table))
  const isRenamed = table !== undefined && idOf(table) !== tableOf(path)
  const named = (keys: readonly SettingPath[], name: string | null) =>
    keys.filter((key) => name !== null && squashed([leafOf(key)]) === squashed([name]))
  const inTable = [
    named(siblings, leaf),
    named(siblings, nearestWord(leaf, siblings.map(leafOf))),
    siblings.filter((key) => leafOf(key).endsWith(`-${leaf}`)),
  ]
  const elsewhere = named(known, leaf).filter((key) => !taken.has(idOf(key)))
  // A key of a misnamed table belongs to that table, unless its name is unique.
  const matches = isRenamed
    ? [...inTable, named(known, leaf).length === 1 ? elsewhere : []]
    : [elsewhere, ...inTable]
  const longer = known.filter((key) => leafOf(key).endsWith(`-${leaf}`))
  // An ending that several keys share, such as `timeout`, is no hint.
  const found =
    [misspellingsOf(path, known), ...matches, longer.length === 1 ? longer : []].find(
      ({ length }) => length > 0,
    ) ?? []
  const free = best(found, (key) => Number(!taken.has(idOf(key))))
  return best(free, (key) => key.slice(0, -1).filter((part) => path.includes(part)).length)
}

/** Each of these keys adds up to a few thousand guesses to a run. */
const maxGuessed = 20

/** The keys that differ only in separators and case, or else by one letter in the same table. */
const misspellingsOf = (path: SettingPath, known: readonly SettingPath[]): readonly SettingPath[] => {
  const same = known.filter((key) => squashed(key) === squashed(path))
  if (same.length > 0) return same
  const table = tableOf(path)
  const slips = new Set(slipsOf(leafOf(path)))
  return known.filter((key) => slips.has(leafOf(key)) && tableOf(key) === table)
}

/** The table itself if it is known, or else the one with the most similar name. */
const tableMeantBy = (table: SettingPath, tables: readonly SettingPath[]): SettingPath | undefined => {
  const itself = tables.find((known) => squashed(known) === squashed(table))
  if (itself !== undefined) return itself
  const words = kebab(leafOf(table)).split('-')
  const likeness = (known: SettingPath): number => {
    if (known.length === 0) return 0
    const others = leafOf(known).split('-')
    const shared = others.filter((other) => nearestWord(other, words) !== null).length
    return shared / (words.length + others.length - shared)
  }
  const similar = best(
    tables.filter((known) => likeness(known) >= 0.5),
    likeness,
  )
  return best(similar, (known) => 2 * known.filter((part) => table.includes(part)).length - known.length)[0]
}

/**
 * A dump lacks the keys without a default, such as `base-dir`. So the server gets each value under many similar keys, and those that
 * it prints exist.
 */
const optionalKeys = async (
  server: Server,
  ignored: readonly Setting[],
  read: readonly Setting[],
  dump: Dump,
): Promise<readonly SettingPath[]> => {
  const [any] = ignored
  if (any === undefined) return []
  const printed = async (guesses: readonly Setting[]): Promise<readonly SettingPath[] | null> => {
    const outcome = await server.dump([...read, ...guesses])
    if (outcome.kind === 'refusal') return null
    return guesses.filter(({ id }) => outcome.settings.has(id)).map(({ path }) => path)
  }
  const all = tablesOf([...dump.settings.values()].map(({ path }) => path))
  // Tables of headers and of Kafka options take any key.
  const echoed = (await printed(all.map((table) => guess(any, [...table, 'no-such-key'], '"x"')))) ?? []
  const tables = all.filter((table) => !echoed.some((path) => tableOf(path) === idOf(table)))
  const taken = new Set([...dump.settings.keys(), ...all.map(idOf), ...read.map(({ id }) => id)])
  const among = async (some: readonly Setting[]): Promise<readonly SettingPath[]> => {
    const guesses = some.flatMap((setting) => guessesFor(setting, tables)).filter(({ id }) => !taken.has(id))
    const found = await printed(guesses)
    if (found !== null || some.length === 1) return found ?? []
    const left = some.slice(0, some.length / 2)
    return (await Promise.all([among(left), among(some.slice(left.length))])).flat()
  }
  const found = await among(ignored.filter(({ text }) => text.length <= 500))
  return [...new Map(found.map((path) => [idOf(path), path])).values()]
}

const guessesFor = (setting: Setting, tables: readonly SettingPath[]): readonly Setting[] => {
  const { path, form, text } = setting
  const leaf = kebab(leafOf(path))
  const whole = kebab(path.join('-'))
  const paths = tables.flatMap((table) => {
    const prefix = table.map((part) => `${part}-`).join('')
    const leaves = [
      leaf,
      ...(whole.startsWith(prefix) ? [whole.slice(prefix.length)] : []),
      ...(idOf(table) === tableOf(path) ? slipsOf(leaf) : []),
    ]
    return leaves.map((name) => [...table, name])
  })
  const isToml = form === 'toml' || /^(?:true|false|0|[1-9]\d*)$/.test(text)
  return paths.map((guessed) => guess(setting, guessed, isToml ? text : JSON.stringify(text)))
}

const guess = (setting: Setting, path: SettingPath, text: string): Setting => ({
  ...setting,
  form: 'toml',
  path,
  id: idOf(path),
  text,
})

/** All words that differ by one missing, added, replaced or swapped letter. */
const slipsOf = (word: string): readonly string[] =>
  Array.from({ length: word.length > 80 ? 0 : word.length + 1 }, (_, at) => {
    const [start, rest] = [word.slice(0, at), word.slice(at)]
    return [
      start + rest.slice(1),
      start + rest.charAt(1) + rest.charAt(0) + rest.slice(2),
      ...letters.flatMap((letter) => [start + letter + rest, start + letter + rest.slice(1)]),
    ]
  }).flat()

const letters = 'abcdefghijklmnopqrstuvwxyz-'.split('')

const tablesOf = (keys: readonly SettingPath[]): readonly SettingPath[] => [
  ...new Map(keys.map((key) => [tableOf(key), key.slice(0, -1)])).values(),
]

const squashed = (path: SettingPath): string =>
  path
    .join('')
    .toLowerCase()
    .replaceAll(/[^a-z\d]/g, '')

const kebab = (name: string): string => name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|[_. ]/g, '-').toLowerCase()

const best = <T>(items: readonly T[], scoreOf: (item: T) => number): readonly T[] => {
  const highest = Math.max(...items.map(scoreOf))
  return items.filter((item) => scoreOf(item) === highest)
}
