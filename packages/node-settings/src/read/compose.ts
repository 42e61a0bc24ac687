import { existsSync, statSync } from 'node:fs'
import { basename, join, posix } from 'node:path'
import type { Located } from '@restate-preflight/config'
import { type Container, readServerFlags, serversAmong, splitWords } from './command-line.ts'
import {
  composeFix,
  dotEnvVariables,
  filledIn,
  interpolated,
  type ComposeVariables,
  needsCompose,
  unresolved,
} from './compose-values.ts'
import { isForServer } from './env-settings.ts'
import {
  assignment,
  at,
  itemsOf,
  type Launch,
  mountOf,
  nextTo,
  notUnderstood,
  openPart,
  type TomlSource,
  type Variable,
} from './launch.ts'
import { shownPath } from './secrets.ts'
import { documentsIn, stdin, readSettingsText } from './settings-file.ts'

/** The servers of a Compose file and its overrides. All paths start at the first file. */
export const composeLaunches = async (
  written: readonly Located[],
  file: string,
): Promise<readonly Launch[]> => {
  // `docker compose config` always prints the name of the project.
  const isResolved = file === stdin && at(written[0], 'name') !== undefined
  const dotEnv = nextTo(file, '.env')
  const hasDotEnv = !isResolved && statSync(dotEnv, { throwIfNoEntry: false })?.isFile() === true
  const ofDotEnv = hasDotEnv ? dotEnvVariables(dotEnv, new Map()) : []
  const known = new Map(ofDotEnv.map(({ key, text }) => [key, text]))
  const project = { file, known, isResolved, documents: written.map((one) => interpolated(one, known)) }
  const servers = serversIn(project.documents)
  if (written.length === 1 && /^(?:docker-)?compose\.ya?ml$/.test(basename(file)))
    await refuseOverride(project)
  if (servers.length === 0)
    throw notUnderstood(
      { file },
      'no service has the image or the name "restate"',
      isResolved ? addProfile : composeFix,
    )
  return servers.map((service) => launchOf(service, project))
}

const addProfile =
  'If that service has `profiles`, select one of them: `docker compose --profile NAME config`.'

interface Project {
  readonly file: string
  readonly documents: readonly Located[]
  readonly known: ComposeVariables
  readonly isResolved: boolean
}

interface Service extends Container {
  /** Its definition in each file. */
  readonly parts: readonly Located[]
}

const mountKinds = ['configs', 'secrets', 'volumes']
/** The keys of a service that can change the settings of its server. */
const relevant = ['entrypoint', 'command', 'environment', 'env_file', 'working_dir', ...mountKinds]

const each = (parts: readonly Located[], ...keys: readonly string[]): readonly Located[] =>
  parts.flatMap((part) => at(part, ...keys) ?? [])

const serversIn = (documents: readonly Located[]): readonly Service[] => {
  const all = each(documents, 'services').flatMap(({ fields = [] }) => [...fields])
  const [inherited] = [...each(documents, 'include'), ...all.flatMap(([, part]) => at(part, 'extends') ?? [])]
  if (inherited !== undefined) throw needsCompose(inherited, '`include` and `extends` are not followed')
  const services = [...new Set(all.map(([name]) => name))].map((name): Service => {
    const parts = each(documents, 'services', name)
    return {
      name,
      parts,
      image: each(parts, 'image').at(-1)?.text ?? '',
      entrypoint: splitComposeCommand(each(parts, 'entrypoint').at(-1)),
      args: splitComposeCommand(each(parts, 'command').at(-1)),
      keys: each(parts, 'environment').flatMap(
        ({ items, fields }) =>
          items?.map((item) => assignment(item.text ?? '', item).key) ?? [...(fields?.keys() ?? [])],
      ),
    }
  })
  const servers = serversAmong(services)
  const parts = servers.flatMap((server) => server.parts)
  const tagged = [
    ...each(documents, 'services'),
    ...parts,
    ...[...relevant.flatMap((key) => each(parts, key)), ...sharedFiles(documents)].flatMap(withDescendants),
  ].find(({ tag }) => tag !== undefined)
  if (tagged !== undefined)
    throw needsCompose(tagged, 'tags such as `!reset` are not applied to the settings of a server')
  return servers
}

const sharedFiles = (documents: readonly Located[]): readonly Located[] => [
  ...each(documents, 'configs'),
  ...each(documents, 'secrets'),
]

const withDescendants = (value: Located): readonly Located[] => [
  value,
  ...[...(value.items ?? value.fields?.values() ?? [])].flatMap(withDescendants),
]

/** Compose adds these files unless it runs with `-f`, and that is not known here. */
const refuseOverride = async ({ file, documents, known }: Project): Promise<void> => {
  const selector = ['COMPOSE_FILE', 'COMPOSE_ENV_FILES'].find((key) => process.env[key] ?? known.get(key))
  if (selector !== undefined) throw needsCompose({ file }, `${selector} selects further files`)
  const overrides = ['compose', 'docker-compose']
    .flatMap((name) => ['yaml', 'yml'].map((ending) => nextTo(file, `${name}.override.${ending}`)))
    .filter((path) => existsSync(path))
  for (const path of overrides) {
    const added = (await documentsIn(readSettingsText(path), path)).map((one) => interpolated(one, known))
    const parts = serversIn([...documents, ...added]).flatMap((server) => server.parts)
    const change = [...relevant.flatMap((key) => each(parts, key)), ...sharedFiles(added)].find(
      (one) => one.file === path,
    )
    if (change !== undefined) throw needsCompose(change, `Compose also applies this override to ${file}`)
  }
}

const launchOf = (service: Service, project: Project): Launch => {
  const { parts, entrypoint, args } = service
  const place = [...each(parts, 'entrypoint'), ...each(parts, 'command')].at(-1) ?? {
    file: project.file,
    line: 1,
  }
  if ([...entrypoint, ...args].some((word) => word.includes(unresolved))) throw needsCompose(place)
  const fix = project.isResolved ? undefined : composeFix
  const flags = readServerFlags(service, place, 'the entrypoint', fix)
  const own = each(parts, 'environment')
    .flatMap(environmentOf)
    .map((one) =>
      one.text !== undefined || project.isResolved || !/^\w+$/.test(one.key)
        ? one
        : { ...one, text: filledIn(`\${${one.key}}`, project.known) },
    )
  const variables = [...inEnvFiles(each(parts, 'env_file'), project), ...own, ...flags.variables]
  const unknown = variables.find(
    ({ key, text }) =>
      key.includes(openPart) || key.includes(unresolved) || (isForServer(key) && text?.includes(unresolved)),
  )
  if (unknown !== undefined) throw needsCompose(unknown)
  const folder = each(parts, 'working_dir').at(-1)?.text ?? ''
  return {
    ...flags,
    variables,
    image: each(parts, 'image').at(-1),
    mounted: (path) => mountedAt(posix.resolve('/', folder, path), parts, project),
    ...(fix !== undefined && { fix }),
  }
}

/** Compose ends a command at an operator of the shell. */
const splitComposeCommand = (command: Located | undefined): readonly string[] => {
  const { items, fields, text = '' } = command ?? {}
  if (items !== undefined) return items.map((item) => item.text ?? unresolved)
  const isSimple = fields === undefined && !/[;&|<>`()]/.test(text.replaceAll(/"[^"]*"|'[^']*'/g, ''))
  return (isSimple ? splitWords(text) : null) ?? [...text.split(/[\s"']+/), unresolved]
}

const environmentOf = (environment: Located): readonly Variable[] => {
  const { items = [], fields = new Map<string, Located>(), text } = environment
  const invalid =
    text === undefined ? [...items, ...fields.values()].find((one) => one.items ?? one.fields) : environment
  if (invalid !== undefined)
    throw notUnderstood(invalid, 'expected `NAME: VALUE` or `- NAME=VALUE`, with quotes around a list')
  return [
    ...items.map((item) => assignment(item.text ?? '', item)),
    ...[...fields].map(([key, value]) => ({ key, file: value.file, line: value.line, text: value.text })),
  ]
}

/** A file that is listed twice keeps its first position. */
const inEnvFiles = (lists: readonly Located[], { file, known }: Project): readonly Variable[] => {
  const entries = lists
    .flatMap((list) => list.items ?? list)
    .map((entry) => [entry.text ?? at(entry, 'path')?.text ?? '', entry] as const)
  return [...new Map(entries)].flatMap(([name, entry]) => {
    if (name === '' || isUnknownPath(name) || at(entry, 'format') !== undefined) throw needsCompose(entry)
    const path = nextTo(file, name)
    if (existsSync(path)) return dotEnvVariables(path, known)
    if (at(entry, 'required')?.text === 'false') return []
    throw notUnderstood(entry, `the file ${shownPath(path)} was not found`)
  })
}

const isUnknownPath = (path: string): boolean =>
  path.startsWith('~') || path.includes(openPart) || path.includes(unresolved)

const mountedAt = (
  path: string,
  parts: readonly Located[],
  { file, documents }: Project,
): TomlSource | undefined => {
  const mounts = mountKinds.flatMap((kind) =>
    each(parts, kind)
      .flatMap(itemsOf)
      .map((entry) => {
        const [source = '', target] = entry.text?.split(':') ?? [
          at(entry, 'source')?.text,
          at(entry, 'target')?.text,
        ]
        if (isUnknownPath(target ?? source)) throw needsCompose(entry)
        const isBind = at(entry, 'type')?.text === 'bind' || (target !== undefined && /^[./]/.test(source))
        return {
          kind,
          source,
          isBind,
          target: posix.resolve(kind === 'secrets' ? '/run/secrets' : '/', target ?? source),
        }
      }),
  )
  const mount = mountOf(path, mounts)
  if (
    mount === undefined ||
    mounts.some(({ kind, target }) => target === mount.target && kind !== mount.kind)
  )
    return undefined
  if (mount.kind === 'volumes') return mount.isBind ? nextTo(file, join(mount.source, mount.rest)) : undefined
  const [content, named] = ['content', 'file'].map((key) =>
    each(documents, mount.kind, mount.source, key).at(-1),
  )
  if (content?.text === undefined) return named?.text === undefined ? undefined : nextTo(file, named.text)
  if (content.text.includes(openPart) || content.text.includes(unresolved)) throw needsCompose(content)
  return content
}
