import {
  assignment,
  type Launch,
  notUnderstood,
  openPart,
  type SourcePlace,
  type Variable,
} from './launch.ts'
import { spellPath } from './setting.ts'

/** What shows whether a container runs the server. */
export interface Container {
  readonly name: string
  readonly image: string
  /** Empty for the entrypoint of the image. */
  readonly entrypoint: readonly string[]
  readonly args: readonly string[]
  /** The names of the variables that it sets directly. */
  readonly keys: readonly string[]
}

/** The containers with Restate's image, program or settings, or else those with its name. The image also has Restate's clients. */
export const serversAmong = <One extends Container>(containers: readonly One[]): readonly One[] => {
  const candidates = containers.filter((one) => !runsClient(one))
  const servers = candidates.filter(
    ({ image, entrypoint: [program], args: [first = '-'], keys }) =>
      /(?:^|\/)restate(?:-server)?(?:[:@][^/]*)?$/.test(image) ||
      (program === undefined
        ? first.startsWith('-') && keys.some((key) => onlyOfServers.test(key))
        : serverName.test(program)),
  )
  return servers.length > 0
    ? servers
    : candidates.filter(({ name }) => /^restate(?:[-_]server)?[-_]?\d*$/.test(name))
}

/**
 * The flags of the server, as the variables of the same meaning. `directive` is what the form calls the program.
 * @throws PreflightError RP1081 for another program, and for any argument whose effect is not known.
 */
export const readServerFlags = (
  { entrypoint: [program, ...first], args }: Pick<Container, 'entrypoint' | 'args'>,
  { file, line }: SourcePlace,
  directive: string,
  fix = 'Correct the arguments, or pass the TOML file and the variables that the server gets.',
): Required<Pick<Launch, 'variables' | 'switches'>> => {
  if (program !== undefined && !serverName.test(program))
    throw notUnderstood(
      { file, line },
      `${directive} does not run restate-server directly, so its settings are not known`,
      'Pass the TOML file and the variables that the server gets.',
    )
  const all = [...first, ...args]
  const words = all.filter((word) => word !== '--no-logo' && !switches.includes(word))
  const variables = new Map<string, Variable>()
  const roles: string[] = []
  const hasValue = (): boolean => words[0]?.startsWith('-') === false
  for (let word = words.shift(); word !== undefined; word = words.shift()) {
    const { key: flag, text = hasValue() ? words.shift() : undefined } = assignment(word, { file, line })
    const id = settingOfFlag.get(flag)
    if (id === undefined || text === undefined || (id !== 'roles' && variables.has(id)))
      throw notUnderstood(
        { file, line },
        flag.includes(openPart)
          ? 'an argument of the server is only known at the start'
          : `argument ${all.lastIndexOf(word) + 1} of the server is unknown, is repeated, or has no value`,
        fix,
      )
    if (id === 'roles') {
      roles.push(text)
      while (hasValue()) roles.push(...words.splice(0, 1))
    }
    const value = id === 'roles' ? JSON.stringify(roles.join(',').split(',')) : text
    variables.set(id, { file, line, key: spellPath([id], 'variable'), text: value })
  }
  return { variables: [...variables.values()], switches: switches.filter((flag) => all.includes(flag)) }
}

/** Splits at spaces outside of quotes, and removes the quotes. Null for an open quote, and for escapes that tools read differently. */
export const splitWords = (text: string): readonly string[] | null => {
  const word = /(?:"(?:[^"\\]|\\["'\\])*"|'[^'\\]*'|\\["'\\]|[^ \t\n"'\\])+/g
  if (text.replaceAll(word, '').trim() !== '') return null
  return (text.match(word) ?? []).map((one) =>
    one.replaceAll(/"((?:[^"\\]|\\.)*)"|'([^']*)'|(\\.)/g, '$1$2$3').replaceAll(/\\(.)/g, '$1'),
  )
}

const serverName = /(?:^|\/)restate-server(?![^/]*\.sh$)[^/]*$/
const onlyOfServers =
  /^RESTATE_(?:NODE_NAME|ROLES|ADVERTISED_ADDRESS|(?:WORKER|BIFROST|METADATA_CLIENT)__\w+)$/

const runsClient = ({ entrypoint, args }: Container): boolean => {
  const line = [...entrypoint, ...args].join(' ')
  if (entrypoint.length === 0) return false
  if (/^(?:\S*\/)?(?:restate|restatectl|curl|sleep|tail)(?: |$)/.test(line)) return true
  // In a URL, `restate-server` is the name of a host.
  const mayStartServer = /(?<!:\/\/)restate-server(?![:\w-])|\.sh\b/.test(line)
  return (
    /^\S*sh (?:-\w+ )*-\w*c\w* /.test(line) &&
    /[\s/;](?:restate|restatectl|curl) /.test(line) &&
    !mayStartServer
  )
}

const switches: readonly string[] = ['--production', '--metadata-migration-mode']

const settingOfFlag: ReadonlyMap<string, string> = new Map([
  ['-c', 'config'],
  ['--config-file', 'config'],
  ['--role', 'roles'],
  ['--node-location', 'location'],
  ['--allow-bootstrap', 'auto-provision'],
  ['--bootstrap-num-partitions', 'default-num-partitions'],
  ...`advertised-address advertised-addresses advertised-host auto-provision base-dir bind-address bind-ip bind-port cluster-name
    ctrl-advertised-address ctrl-advertised-addresses ctrl-advertised-host default-num-partitions
    force-node-id listen-mode location log-disable-ansi-codes log-filter log-format node-name roles shutdown-timeout tracing-endpoint
    tracing-filter tracing-json-path tracing-runtime-endpoint tracing-services-endpoint use-random-ports`
    .split(/\s+/)
    .map((id) => [`--${id}`, id] as const),
])
