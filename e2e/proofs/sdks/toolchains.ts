import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'
import { execa } from 'execa'

export type Command = readonly [file: string, ...args: string[]]

/** Installs the dependencies of a service, lints and builds it, and returns the command that starts it. */
type Build = () => Promise<Command>

const sources = join(import.meta.dirname, '../../sdks')
const cache = join(homedir(), '.cache/restate-preflight-sdks')

/** Short runs of the JVM are faster without its optimizing compiler. */
const quickJvm = '-XX:TieredStopAtLevel=1'

const shellIn = (folder: string) =>
  execa({
    cwd: join(sources, folder),
    timeout: 20 * 60_000,
    stdin: 'ignore',
    env: { JAVA_TOOL_OPTIONS: quickJvm },
  })

const python = async (version: string, file = 'service.py'): Promise<Command> => {
  const [$, home] = [shellIn('python'), join(cache, `python-${version}`)]
  await $`python3 -m venv --clear ${home}`
  await $`${home}/bin/pip install --requirement requirements.txt restate-sdk==${version}`
  await $`${home}/bin/ruff check --no-cache`
  await $`${home}/bin/ruff format --no-cache --check`
  return [`${home}/bin/python`, join(sources, 'python', file)]
}

const go = async (modules: string, folder = '.'): Promise<Command> => {
  const [$, program] = [shellIn('go'), join(cache, 'go', folder, modules)]
  await $`go build -modfile ${modules}.mod -buildvcs=false -o ${program} ./${folder}`
  await $`go vet -modfile ${modules}.mod ./${folder}`
  const { stdout: unformatted } = await $`gofmt -l .`
  if (unformatted !== '') throw new Error(`Run gofmt on ${unformatted}.`)
  return [program]
}

/** Resolves the dependencies of another version than the pinned ones. */
const goAt = async (version: string): Promise<Command> => {
  const program = join(cache, 'go', version)
  mkdirSync(join(cache, 'go'), { recursive: true })
  writeFileSync(
    `${program}.mod`,
    `module service\ngo 1.27.0\nrequire github.com/restatedev/sdk-go v${version}\n`,
  )
  await shellIn('go')`go build -mod=mod -modfile ${program}.mod -buildvcs=false -o ${program}`
  return [program]
}

const rust = async (folder: string, name: string): Promise<Command> => {
  const [$, target] = [shellIn(folder), join(cache, 'rust')]
  await $`cargo build --locked --target-dir ${target}`
  // Both crates have the same source.
  if (name === 'newest') await $`cargo clippy --locked --target-dir ${target} -- --deny warnings`
  await $`cargo fmt --check`
  return [join(target, 'debug', name)]
}

const jvm = async (folder: string, plugin: string, java: string, version?: string): Promise<Command> => {
  const target = join(sources, folder, 'target', version ?? 'pinned')
  const settings = [
    `-Dtarget.folder=${target}`,
    ...(version === undefined ? [] : [`-Drestate.version=${version}`]),
  ]
  await shellIn(
    folder,
  )`mvn --batch-mode --quiet ${settings} spotless:check ${plugin}:compile dependency:build-classpath`
  const path = [join(target, 'classes'), readFileSync(join(target, 'classpath'), 'utf8')]
  return [java, quickJvm, '-Xmx256m', '-cp', path.join(delimiter), 'Main']
}

const jdk = (version: number): string => {
  const variable = `JAVA_HOME_${version}_X64`
  const home = process.env[variable] ?? globSync(`/usr/lib/jvm/*-${version}-*`)[0]
  if (home === undefined) throw new Error(`JDK ${version} was not found. Set ${variable} to its folder.`)
  return join(home, 'bin/java')
}

const newestPython = '1.5.5'

/** The command of the Python service of the proof `rollback`. It only installs what that imports. */
export const buildLedger = async (): Promise<Command> => {
  const [$, home] = [shellIn('python'), join(cache, `ledger-${newestPython}`)]
  await $`python3 -m venv ${home}`
  await $`${home}/bin/pip install --no-compile --constraint requirements.txt hypercorn restate-sdk==${newestPython}`
  return [`${home}/bin/python`, join(sources, 'python', 'ledger.py')]
}

/** The services of the proof of the recipes. */
export const carts = {
  typescript: async (): Promise<Command> => [
    process.execPath,
    join(import.meta.dirname, '../recipes/typescript-cart.ts'),
  ],
  python: () => python(newestPython, 'cart.py'),
  go: () => go('go', 'cart'),
} satisfies Record<string, Build>

/** The services of the proof. `old` is a version of the SDK from 2025. */
export const toolchains: ReadonlyMap<string, Build> = new Map<string, Build>([
  [
    'typescript',
    async () => [process.execPath, ...process.execArgv, join(import.meta.dirname, 'typescript-service.ts')],
  ],
  ['python', () => python(newestPython)],
  ['python-old', () => python('0.13.2')],
  ['go', () => go('go')],
  ['go-old', () => go('old')],
  ['java-17', () => jvm('java', 'compiler', jdk(17))],
  ['java-25', () => jvm('java', 'compiler', jdk(25))],
  ['kotlin', () => jvm('kotlin', 'kotlin', jdk(25))],
  ['rust', () => rust('rust', 'newest')],
  ['rust-old', () => rust('rust/old', 'old')],
])

/** The build for a name with a version of the SDK, such as `go@1.0.3` or `java-17@2.3.0`. */
export const toolchainAt = (name: string): Build | undefined => {
  const [, release, version] = /^(?:go|java-(\d+))@(\d[\w.-]*)$/.exec(name) ?? []
  if (version === undefined) return undefined
  return () =>
    release === undefined ? goAt(version) : jvm('java', 'compiler', jdk(Number(release)), version)
}
