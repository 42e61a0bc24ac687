import type { Located } from '@restate-preflight/config'
import { composeLaunches } from './compose.ts'
import { variablesIn } from './env-settings.ts'
import { helmLaunch } from './helm-values.ts'
import { manifestLaunches } from './kubernetes.ts'
import { at, type Launch, notUnderstood } from './launch.ts'
import { documentsIn, type Source } from './settings-file.ts'
import { systemdLaunch, systemdVariables } from './systemd.ts'

export interface Input extends Source {
  readonly form: Form
}

type Form = 'toml' | 'variables' | 'systemd' | 'yaml'

/** The form of a file, from its name and its first line. `usual` is the form for its place on the command line. */
export const formOf = (file: string, text: string, usual: 'toml' | 'variables'): Form => {
  if (/\.toml$/i.test(file)) return usual
  if (file.endsWith('.service')) return 'systemd'
  const first = /^[ \t]*([^#;\s].*)/m.exec(text)?.[1] ?? ''
  if (first.startsWith('```'))
    throw notUnderstood({ file }, 'this is a code block of Markdown', 'Remove its first and its last line.')
  if (/\.(?:ya?ml|json)$/i.test(file) || /^(?:---|\{\s*(?:"|$)|["']?[\w.-]+["']?:(?:\s|$))/.test(first))
    return 'yaml'
  if (/^[ \t]*(?:\[Service\]|Environment=["']?\w+=|EnvironmentFile=|ExecStart=)/m.test(text)) return 'systemd'
  if (/^[ \t]*(?:export[ \t]+)?RESTATE_\w+=/m.test(text)) return 'variables'
  if (usual === 'variables' || first === '' || /^[ \t]*(?:\[|[\w."'-]+\s*=)/m.test(text)) return usual
  throw notUnderstood({ file }, unknownForm)
}

const unknownForm =
  'this is not TOML, a file of variables, a systemd unit, a Compose file, a Kubernetes manifest, or Helm values'

/** For each server that the files define, its launch and the files of variables, in the order of the command line. */
export const serversIn = async (inputs: readonly Input[]): Promise<readonly (readonly Launch[])[]> => {
  const definitions = inputs.filter(({ form }) => form !== 'variables')
  const [first] = definitions
  const ofVariables = (some: readonly Input[]): readonly Launch[] =>
    some
      .filter(({ form }) => form === 'variables')
      .map(({ file, text }) => {
        const variables =
          first?.form === 'systemd' ? systemdVariables({ file, text }) : variablesIn(text, file)
        const hasOwn = variables.some(({ key }) => /^RESTATE_/i.test(key))
        return { variables, notes: hasOwn ? [] : [`${file} has no RESTATE_ variables.`] }
      })
  if (first === undefined) return [ofVariables(inputs)]
  refuseMixed(definitions, ({ form }) => form)
  const launches =
    first.form === 'systemd'
      ? [systemdLaunch(definitions, first.file)]
      : await yamlLaunches(definitions, first.file)
  const position = inputs.indexOf(first)
  return launches.map((launch) => [
    ...ofVariables(inputs.slice(0, position)),
    launch,
    ...ofVariables(inputs.slice(position)),
  ])
}

const yamlLaunches = async (sources: readonly Source[], file: string): Promise<readonly Launch[]> => {
  const documents = (await Promise.all(sources.map((one) => documentsIn(one.text, one.file))))
    .flat()
    // Helm reports the download of a chart in front of its manifests.
    .filter((document) => at(document, 'Pulled') === undefined)
  const [first] = documents
  if (first === undefined) throw notUnderstood({ file }, unknownForm)
  refuseMixed(documents, toolOf)
  if (toolOf(first) === 'helm') return [helmLaunch(documents)]
  return toolOf(first) === 'compose' ? composeLaunches(documents, file) : manifestLaunches(documents, file)
}

const toolOf = (document: Located): 'kubectl' | 'compose' | 'helm' => {
  if (at(document, 'kind') !== undefined) return 'kubectl'
  return ['services', 'include', 'configs'].some((key) => at(document, key)) ? 'compose' : 'helm'
}

const refuseMixed = <Part extends { readonly file: string }>(
  parts: readonly Part[],
  kindOf: (part: Part) => string,
): void => {
  const [, [other] = []] = Map.groupBy(parts, kindOf).values()
  if (other !== undefined)
    throw notUnderstood(
      other,
      'this has another form than the input before it',
      'Ask about each form separately.',
    )
}
