import { isRecord } from '@restate-preflight/core/host'
import { builtinProfiles } from '../profiles.ts'
import { type Mistake, shown, suggestion } from '../mistake.ts'

/** Each profile is compared with all others. */
const maxProfiles = 100

/** Malformed IDs, references to undefined names, and profiles that extend themselves. Invalid values have their own errors. */
export const nameMistakes = ({
  checks,
  outages,
  collectors,
  clusters = {},
  defaultCluster,
  profiles = {},
}: Readonly<Record<string, unknown>>): readonly Mistake[] => [
  ...malformedIds(
    'checks',
    checks,
    /^[a-z][a-z0-9-]*\/[a-z][a-z0-9-]*$/,
    'a check ID of the form plugin/condition',
  ),
  ...malformedIds(
    'outages',
    outages,
    /^(?:\*|[^\s/*]+(?:\/(?:[^\s/*]+|\*))?)$/,
    'a handler such as Cart/add, a service, or *',
  ),
  ...malformedIds(
    'collectors',
    collectors,
    /^[a-z][a-z0-9-]*\.[a-z][a-z0-9.-]*$/,
    'a fact ID of the form plugin.fact',
  ),
  ...(isRecord(clusters) && typeof defaultCluster === 'string'
    ? unknownCluster(defaultCluster, Object.keys(clusters))
    : []),
  ...(isRecord(profiles) ? wrongBases(profiles) : []),
]

const malformedIds = (key: string, table: unknown, form: RegExp, allowed: string): readonly Mistake[] =>
  Object.keys(isRecord(table) ? table : {})
    .filter((id) => !form.test(id))
    .map((id) => ({ path: [key, id], reason: `${shown(id)} is not ${allowed}` }))

const unknownCluster = (name: string, names: readonly string[]): readonly Mistake[] =>
  names.includes(name)
    ? []
    : [{ path: ['defaultCluster'], reason: `unknown cluster ${shown(name)}${suggestion(name, names)}` }]

type Profiles = Readonly<Record<string, unknown>>

const wrongBases = (profiles: Profiles): readonly Mistake[] => {
  if (Object.keys(profiles).length > maxProfiles)
    return [{ path: ['profiles'], reason: `there are more than ${maxProfiles} profiles` }]
  const known = [...new Set([...Object.keys(profiles), ...Object.keys(builtinProfiles)])]
  return Object.keys(profiles).flatMap((name) => {
    const path = ['profiles', name, 'extends']
    const base = baseOf(name, profiles)
    if (base === undefined) return []
    if (!known.includes(base))
      return [{ path, reason: `unknown profile ${shown(base)}${suggestion(base, known)}` }]
    return endsInItself(name, profiles) ? [{ path, reason: 'the profile extends itself' }] : []
  })
}

const baseOf = (name: string, profiles: Profiles): string | undefined => {
  const profile = Object.hasOwn(profiles, name) ? profiles[name] : undefined
  const base = isRecord(profile) ? profile['extends'] : undefined
  return typeof base === 'string' ? base : undefined
}

/** A profile with the name of a built-in profile may extend that profile. */
const endsInItself = (name: string, profiles: Profiles): boolean => {
  const seen = new Set<string>()
  let current: string | undefined = name
  while (current !== undefined && !seen.has(current)) {
    seen.add(current)
    const base = baseOf(current, profiles)
    if (base === current && Object.hasOwn(builtinProfiles, current)) return false
    current = base
  }
  return current !== undefined
}
