import { isRecord } from '@restate-preflight/core/host'
import { builtinProfiles } from '../profiles.ts'
import { type Mistake, type ConfigPath, shown, suggestion } from '../mistake.ts'

/** Names in the settings of `serve` that are malformed or undefined. A misspelled cluster would silence its alerts. */
export const serveNameMistakes = ({
  serve,
  clusters,
  profiles,
}: Readonly<Record<string, unknown>>): readonly Mistake[] => {
  const { schedules, alerts } = recordIn(serve)
  const knownProfiles = Object.keys({ ...builtinProfiles, ...recordIn(profiles) })
  const knownClusters = Object.keys(recordIn(clusters))
  const unknownProfiles = (path: ConfigPath, table: unknown) =>
    Object.keys(recordIn(table)).flatMap((name) =>
      unknown('profile', name, knownProfiles, [...path, 'schedules', name]),
    )
  return [
    ...unknownProfiles(['serve'], schedules),
    ...Object.entries(recordIn(clusters)).flatMap(([name, cluster]) =>
      unknownProfiles(['clusters', name], recordIn(cluster)['schedules']),
    ),
    ...listIn(alerts).flatMap((alert, index) => {
      const path = ['serve', 'alerts', index]
      return [
        ...listIn(recordIn(alert)['clusters']).flatMap((name, position) =>
          typeof name === 'string'
            ? unknown('cluster', name, knownClusters, [...path, 'clusters', position])
            : [],
        ),
        ...Object.keys(recordIn(recordIn(alert)['headers']))
          .filter((name) => !/^[\w!#$%&'*+.^`|~-]+$/u.test(name))
          .map((name) => ({
            path: [...path, 'headers', name],
            reason: `${shown(name)} is not the name of an HTTP header`,
          })),
      ]
    }),
  ]
}

const unknown = (
  kind: string,
  name: string,
  known: readonly string[],
  path: ConfigPath,
): readonly Mistake[] =>
  known.includes(name) ? [] : [{ path, reason: `unknown ${kind} ${shown(name)}${suggestion(name, known)}` }]

const recordIn = (value: unknown): Readonly<Record<string, unknown>> => (isRecord(value) ? value : {})

const listIn = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : [])
