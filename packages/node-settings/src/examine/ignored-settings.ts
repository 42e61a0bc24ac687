import type { Dump, Server } from './server.ts'
import { isEmptyTable, leafOf, type Setting } from '../read/setting.ts'

/**
 * The `candidates` among `settings` that the server does not read. A key in its dump is read. The dump lacks aliases and some defaults, so the other keys
 * get a value that fits no setting. If that changes nothing, they are ignored.
 */
export const ignoredAmong = async (
  server: Server,
  candidates: readonly Setting[],
  settings: readonly Setting[],
  dump: Dump,
): Promise<readonly Setting[]> => {
  const among = async (suspects: readonly Setting[]): Promise<readonly Setting[]> => {
    if (suspects.length === 0) return []
    const outcome = await server.dump(
      settings.map((setting) => (suspects.includes(setting) ? { ...setting, text: unfit } : setting)),
    )
    if (outcome.kind === 'dump' && !hasReacted(dump, outcome)) return suspects
    if (suspects.length === 1) return []
    const others = suspects.filter(({ id }) => outcome.kind === 'dump' || id !== outcome.id)
    if (others.length < suspects.length) return among(others)
    const left = suspects.slice(0, suspects.length / 2)
    return (await Promise.all([among(left), among(suspects.slice(left.length))])).flat()
  }
  return among(candidates.filter((setting) => isSuspect(setting, dump.settings.get(setting.id))))
}

const unfit = '[[[true]]]'

/** A variable that is also a flag takes any text. A table with a `type` can fall back to another type, and loses keys. */
const hasReacted = (before: Dump, after: Dump): boolean =>
  [...after.settings.values()].some(({ scalar }) => scalar === unfit) ||
  [...before.settings.keys()].some((id) => !after.settings.has(id))

/** The server prints numbers, sizes and addresses in its own way. But if it prints another word, it may have discarded the user's. */
const isSuspect = (setting: Setting, applied: Setting | undefined): boolean => {
  if (isEmptyTable(setting)) return false
  if (applied === undefined) return true
  // The earlier name of `replicated`. It cannot be told from an unknown type, which has the same effect.
  if (leafOf(setting.path) === 'type' && setting.scalar === 'embedded') return false
  return /^[a-z-]+$/i.test(applied.scalar ?? '') && applied.scalar !== setting.scalar
}
