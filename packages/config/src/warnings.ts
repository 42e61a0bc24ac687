import { type Config, list } from '@restate-preflight/core'
import type { LoadedConfig } from './load-config.ts'
import { type builtinProfiles, layersOf } from './profiles.ts'

/** What is valid in a configuration, but probably has another effect on runs of these profiles than intended. */
export const configWarnings = (
  { config, file, hiddenFile, misnamedFile }: LoadedConfig,
  profiles: readonly string[],
): readonly string[] => [
  ...(hiddenFile === undefined
    ? []
    : [
        `${hiddenFile} is ignored, because ${file} has priority. Remove one of them, or choose one with --config.`,
      ]),
  ...(misnamedFile === undefined
    ? []
    : [
        `${misnamedFile} is not loaded. If it is a configuration, rename it to restate-preflight.config.yaml, or pass it with --config.`,
      ]),
  ...new Set(profiles.flatMap((profile) => replacementWarning(profile, config) ?? [])),
]

/** What each setting of a built-in profile does. */
const purposes: {
  readonly [Name in keyof typeof builtinProfiles]: Record<keyof (typeof builtinProfiles)[Name], string>
} = {
  default: {},
  'pre-deploy': { select: 'selects the built-in checks', advisory: 'lets you deploy while a service fails' },
  maintenance: {
    select: 'adds the checks for maintenance',
    advisory: 'lets you stop a node while a service fails',
  },
  audit: {
    costly: 'runs the expensive checks',
    failOn: 'fails on medium findings',
    failOnUnknown: 'requires a result from every check',
  },
}

const replacementWarning = (profile: string, config: Config): string | null => {
  const layers = layersOf(profile, config)
  const rootName = layers.at(-2)?.extends ?? profile
  const own = new Set(
    layers
      .flatMap((layer) => Object.entries(layer))
      .flatMap(([key, value]) => (value === undefined ? [] : key)),
  )
  const lost = Object.entries<string>(new Map(Object.entries(purposes)).get(rootName) ?? {})
    .filter(([key]) => !own.has(key))
    .map(([key, purpose]) => `\`${key}\` (${purpose})`)
  if (lost.length === 0) return null
  return `Your profile ${rootName} replaces the built-in one, and loses ${list(lost)}. To keep the built-in settings, add \`extends: ${rootName}\` to \`profiles.${rootName}\`.`
}
