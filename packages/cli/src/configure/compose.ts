import { existsSync } from 'node:fs'
import type { Located } from '@restate-preflight/config'
import { variablesInFile } from './env-settings.ts'
import {
  assignment,
  flagsIn,
  type Launch,
  nextTo,
  notUnderstood,
  openPart,
  type TomlSource,
  type Variable,
  wordsOf,
} from './launch.ts'

/** The services of a Compose file that run Restate's image, or else those that have its name. */
export const composeLaunches = (written: Located, file: string): readonly Launch[] => {
  const dotEnv = nextTo(file, '.env')
  const known = new Map(
    (existsSync(dotEnv) ? variablesInFile(dotEnv) : []).map(({ key, text }) => [key, text]),
  )
  const document = interpolated(written, known)
  const services = [...(document.fields?.get('services')?.fields ?? [])]
  const inherited = [
    document.fields?.get('include'),
    ...services.map(([, { fields }]) => fields?.get('extends')),
  ].find(Boolean)
  if (inherited !== undefined)
    throw notUnderstood(
      { file, line: inherited.line },
      '`include` and `extends` are not followed',
      'Pass the output of `docker compose config`.',
    )
  const byImage = services.filter(([, { fields }]) =>
    /(?:^|\/)restate(?:-server)?(?:[:@][^/]*)?$/.test(fields?.get('image')?.text ?? ''),
  )
  const servers =
    byImage.length > 0 ? byImage : services.filter(([name]) => /^restate(?:[-_]server)?[-_]?\d*$/.test(name))
  if (servers.length === 0) throw notUnderstood({ file }, 'no service has the image or the name "restate"')
  return servers.map(([, service]) => {
    const { fields, line } = service
    const entrypoint = fields?.get('entrypoint')
    if (entrypoint !== undefined && wordsIn(entrypoint)[0]?.endsWith('restate-server') !== true)
      throw notUnderstood(
        { file, line: entrypoint.line },
        'the entrypoint does not run restate-server directly, so its settings are not known',
      )
    const command = fields?.get('command')
    const flags = flagsIn([...wordsIn(entrypoint), ...wordsIn(command)], {
      file,
      line: command?.line ?? line,
    })
    const own = environmentOf(fields?.get('environment'), file).map((one) => ({
      ...one,
      text: one.text ?? known.get(one.key) ?? openPart,
    }))
    return {
      variables: [...inEnvFiles(fields?.get('env_file'), file), ...own, ...flags.variables],
      notes: flags.notes,
      mounted: (path) => mountedAt(path.replace(/^(?:\.?\/)?/, '/'), service, document, file),
    }
  })
}

/** Fills in `${NAME}` from `.env` and from its default. The variables of this process may differ from those of the deployment. */
const interpolated = (
  { line, text, items, fields }: Located,
  known: ReadonlyMap<string, string | undefined>,
): Located => ({
  line,
  ...(text !== undefined && {
    text: text.replaceAll(
      /\$(?:\$|(\w+)|\{(\w+)(?::?-([^}$]*)|:?\?[^}]*)?\}|\{.*\})/g,
      (whole, bare?: string, name?: string, fallback?: string) =>
        whole === '$$' ? '$' : known.get(bare ?? name ?? '') || (fallback ?? openPart),
    ),
  }),
  ...(items && { items: items.map((item) => interpolated(item, known)) }),
  ...(fields && { fields: new Map([...fields].map(([key, value]) => [key, interpolated(value, known)])) }),
})

const wordsIn = (command: Located | undefined): readonly string[] =>
  command?.items?.flatMap(({ text }) => text ?? []) ?? wordsOf(command?.text ?? '')

const environmentOf = (environment: Located | undefined, file: string): readonly Variable[] => {
  const { items = [], fields = new Map<string, Located>(), text } = environment ?? {}
  const invalid =
    text === undefined ? [...items, ...fields.values()].find((one) => one.items ?? one.fields) : environment
  if (invalid !== undefined)
    throw notUnderstood(
      { file, line: invalid.line },
      'expected `NAME: VALUE` or `- NAME=VALUE`, with quotes around a list',
    )
  return [
    ...items.map((item) => assignment(item.text ?? '', { file, line: item.line })),
    ...[...fields].map(([key, value]) => ({ key, file, line: value.line, text: value.text })),
  ]
}

const inEnvFiles = (entries: Located | undefined, file: string): readonly Variable[] =>
  [entries?.items ?? entries ?? []].flat().flatMap(({ text, fields }) => {
    const path = nextTo(file, text ?? fields?.get('path')?.text ?? '')
    return fields?.get('required')?.text === 'false' && !existsSync(path) ? [] : variablesInFile(path)
  })

/** The innermost bind mount or config that contains a path of the container. */
const mountedAt = (
  path: string,
  service: Located,
  document: Located,
  file: string,
): TomlSource | undefined => {
  const mounts = ['configs', 'volumes'].flatMap((kind) =>
    (service.fields?.get(kind)?.items ?? []).map(({ text, fields }) => {
      const [source = '', target = `/${source}`] = text?.split(':') ?? [
        fields?.get('source')?.text,
        fields?.get('target')?.text,
      ]
      return {
        source,
        target: target.replace(/\/$/, ''),
        declared: document.fields?.get(kind)?.fields?.get(source),
      }
    }),
  )
  const [mount] = mounts
    .filter(({ target }) => `${path}/`.startsWith(`${target}/`))
    .toSorted((a, b) => b.target.length - a.target.length)
  if (mount === undefined) return undefined
  if (mount.declared === undefined)
    return { file: nextTo(file, mount.source + path.slice(mount.target.length)) }
  const [content, named] = ['content', 'file'].map((key) => mount.declared?.fields?.get(key))
  // Restate does not fill in placeholders of a TOML file, so those that are left make it a template.
  if (content?.text !== undefined)
    return { file, embedded: { line: content.line, text: content.text.replaceAll(openPart, '{{ }}') } }
  return named?.text === undefined ? undefined : { file: nextTo(file, named.text) }
}
