import { readLocatedYaml } from '@restate-preflight/config'
import { composeLaunches } from './compose.ts'
import { variablesIn } from './env-settings.ts'
import { helmLaunch, operatorLaunch } from './kubernetes.ts'
import { type Launch, notRendered, notUnderstood } from './launch.ts'
import { limits } from './settings-file.ts'
import { systemdLaunch } from './systemd.ts'

type Form = 'toml' | 'variables' | 'systemd' | 'yaml'

/** The form of a file, from its name and its first line. `usual` is the form for its place on the command line. */
export const formOf = (file: string, text: string, usual: 'toml' | 'variables'): Form => {
  if (/\.toml$/i.test(file)) return usual
  if (file.endsWith('.service')) return 'systemd'
  const first = /^[ \t]*([^#;\s].*)/m.exec(text)?.[1] ?? ''
  if (/\.(?:ya?ml|json)$/i.test(file) || /^(?:---|\{\s*(?:"|$)|["']?[\w.-]+["']?:(?:\s|$))/.test(first))
    return 'yaml'
  if (/^[ \t]*(?:\[Service\]|Environment=["']?\w+=|EnvironmentFile=)/m.test(text)) return 'systemd'
  if (/^[ \t]*(?:export[ \t]+)?RESTATE_\w+=/m.test(text)) return 'variables'
  if (usual === 'variables' || first === '' || /^[ \t]*(?:\[|[\w."'-]+\s*=)/m.test(text)) return usual
  throw notUnderstood({ file }, unknownForm)
}

const unknownForm =
  'this is not TOML, a file of variables, a systemd unit, a Compose file, a RestateCluster, or Helm values with RESTATE_ variables in `env`'

/** The servers that a file defines; at least one. */
export const launchesIn = async (
  form: Exclude<Form, 'toml'>,
  file: string,
  text: string,
): Promise<readonly Launch[]> => {
  if (form === 'systemd') return [systemdLaunch(text, file)]
  if (form === 'variables') {
    const variables = variablesIn(text, file)
    const hasOwn = variables.some(({ key }) => /^RESTATE_/i.test(key))
    return [{ variables, notes: hasOwn ? [] : [`${file} has no RESTATE_ variables.`] }]
  }
  // YAML would read a value that starts with `{{` as a map.
  const line = text.split('\n').findIndex((one) => /^[\s-]*(?:[\w.-]+:\s+)?\{[{%]/.test(one)) + 1
  if (line > 0) throw notRendered({ file, line })
  const documents = await readLocatedYaml(text, file, { ...limits, values: 50_000 })
  if ('invalidLine' in documents)
    throw notUnderstood(
      { file, line: documents.invalidLine },
      'invalid YAML',
      'Correct this line, and ask again.',
    )
  const launches = documents
    .flatMap((document) => document.fields?.get('items')?.items ?? document)
    .flatMap((document) => {
      const { fields } = document
      if (fields?.has('kind') === true)
        return fields.get('kind')?.text === 'RestateCluster' ? operatorLaunch(document, file) : []
      return fields?.has('services') === true
        ? composeLaunches(document, file)
        : (helmLaunch(document, file) ?? [])
    })
  if (launches.length === 0) throw notUnderstood({ file }, unknownForm)
  return launches
}
