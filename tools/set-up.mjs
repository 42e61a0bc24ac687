/**
 * `node tools/set-up.mjs TASK [NAME] [--no-build] [OPTION…]`: installs what package-lock.json pins where that has not been done, runs what
 * a task of tasks.mjs needs, and then the task with the options. `--no-build` runs only the task. It imports no package: on a
 * fresh clone there is none yet.
 *
 * The npm scripts start this file with `exec`, because after Ctrl-C, a shell in between would end before the servers are stopped. Only
 * `release` does without it: it starts no server, and must run on Windows.
 */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { constants } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { tasks } from './tasks.mjs'

const root = fileURLToPath(new URL('..', import.meta.url))
const installTimeoutMs = 10 * 60_000
const maxInstalls = 3
const installedLock = 'node_modules/.package-lock.json'
const isWindows = process.platform === 'win32'
/** Folders with pinned programs. programs.sh installs into the last one. */
const pinned = [join(root, 'node_modules/.bin'), '/opt/restate-preflight-programs/bin']
const env = { ...process.env, PATH: [...pinned, process.env.PATH].join(delimiter) }
/** Tasks start thousands of processes that load the same code. */
const compileCache = join(root, 'node_modules/.cache/compiled')
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP']
/** EX_USAGE. Proofs exit with 2 after a false pass. */
const usageExitCode = 64

if (Number.parseInt(process.versions.node) < 26)
  fail(1, `set-up: this needs Node.js 26 or later, and has ${process.versions.node}.`)

const args = process.argv.slice(2)
for (const [flag, variable] of Object.entries({ '--cli': 'PREFLIGHT_CLI', '--against': 'EARLIER_PACKAGE' }))
  if (args.includes(flag)) env[variable] = args.splice(args.indexOf(flag), 2)[1]
const { task, options } = choose(args.filter((arg) => arg !== '--no-build'))
if (!args.includes('--no-build')) {
  await install()
  const needs = typeof task.needs === 'function' ? task.needs(options) : task.needs
  for (const name of needs ?? []) await runTask(tasks[name], [])
}
await runTask(task, options)

/** Exits with a list of names if the arguments name no task. */
function choose([name, ...options]) {
  if (!Object.hasOwn(tasks, name))
    fail(usageExitCode, `set-up: unknown task "${name ?? ''}". Use one of: ${Object.keys(tasks).join(', ')}`)
  const { group } = tasks[name]
  if (group === undefined) return { task: tasks[name], options }
  const [member = '--help', ...rest] = options
  if (Object.hasOwn(group, member)) return { task: group[member], options: rest }
  if (member !== '--help') fail(usageExitCode, `Unknown name "${member}".\n\n${usageOf(name, group)}`)
  console.log(usageOf(name, group))
  process.exit(0)
}

function usageOf(name, group) {
  const width = Math.max(...Object.keys(group).map(({ length }) => length))
  return [
    `Usage: npm run ${name} -- NAME [--no-build] [--cli PATH] [OPTION…]`,
    '',
    ...Object.entries(group).map(([member, { about }]) => `  ${member.padEnd(width)}  ${about}`),
    '',
    '--no-build skips the installation and the build. --cli runs the bin script of another build.',
    ...(name === 'bench'
      ? [
          '--against FILE also measures the package file of an earlier release, and fails if this build is slower or larger.',
        ]
      : []),
    'Each script in e2e/bench/ and e2e/proofs/ starts with its options.',
  ].join('\n')
}

/** Without a shell, which would die of Ctrl-C at once: we would report the end while the command still stops its servers. */
async function runTask({ command, phase }, options) {
  const [program, ...words] = command.split(' ')
  if (phase !== undefined) console.error(`set-up: ${phase} …`)
  const code = await run(program, [...words, ...options], {
    isQuiet: phase !== undefined,
    variables: { NODE_COMPILE_CACHE: compileCache },
  })
  if (code !== 0) process.exit(code)
}

async function install() {
  if (packagesOf(installedLock) !== undefined && missingPackages().length === 0) return
  for (let attempt = 1; attempt === 1 || missingPackages().length > 0; attempt++) {
    if (attempt > maxInstalls)
      fail(1, `set-up: npm left out ${missingPackages().join(', ')}. Check the connection to the registry.`)
    console.error('set-up: installing the pinned dependencies (npm ci), once per package-lock.json …')
    // On Windows, npm is a batch file.
    const [program, ...words] = [...(isWindows ? ['cmd.exe', '/d', '/c'] : []), 'npm', 'ci']
    const code = await run(program, [...words, '--no-audit', '--no-fund', '--loglevel=error'], {
      timeoutMs: installTimeoutMs,
      variables: { PREFLIGHT_SKIP_PREPARE: '1' },
      isQuiet: true,
    })
    if (code !== 0)
      fail(
        code,
        `set-up: npm ci failed (exit ${code}), and nothing else was run. Fix what npm reports, then try again.`,
      )
  }
}

/**
 * What package-lock.json lists and node_modules does not hold. npm writes its own copy of the lock file there as the last act
 * of an installation, so an interrupted one does not count. Versions are compared instead of times, which a checkout changes.
 */
function missingPackages() {
  const installed = packagesOf(installedLock) ?? {}
  return Object.entries(packagesOf('package-lock.json')).flatMap(([path, wanted]) => {
    const isThere =
      path === '' ||
      (installed[path] === undefined
        ? wanted.peer === true || (wanted.optional === true && !isForThisMachine(wanted))
        : installed[path].version === wanted.version && existsSync(join(root, path)))
    return isThere ? [] : [path]
  })
}

/**
 * Whether an optional package is a binary for this platform. npm leaves one out without a word if its download fails, and the build tools
 * need such packages.
 */
function isForThisMachine({ os, cpu, libc }) {
  return os?.includes(process.platform) === true && cpu?.includes(process.arch) === true && libc === undefined
}

function packagesOf(file) {
  return existsSync(join(root, file)) ? readJson(file).packages : undefined
}

function readJson(file) {
  return JSON.parse(readFileSync(join(root, file), 'utf8'))
}

/**
 * Runs a command to its end and answers its exit code. The child gets a session of its own, so one Ctrl-C reaches it once:
 * a terminal signals its whole foreground group, and the npm that runs us repeats the signal; a child that saw all of these
 * would take the second for "stop at once" and leave servers behind.
 */
function run(command, args, { timeoutMs, isQuiet, variables }) {
  return new Promise((resolve) => {
    const child = spawn(command, args, {
      cwd: root,
      env: { ...env, ...variables },
      stdio: isQuiet ? ['ignore', 'pipe', 'pipe'] : 'inherit',
      detached: !isWindows,
    })
    const output = []
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk) => output.push(chunk))
    const forward = once((signal) => child.kill(isWindows ? 'SIGTERM' : signal))
    for (const signal of signals) process.on(signal, forward)
    const deadline =
      timeoutMs &&
      setTimeout(() => {
        console.error(
          `set-up: ${command} ${args.join(' ')} did not end within ${timeoutMs / 60_000} minutes; stopping it.`,
        )
        process.kill(isWindows ? child.pid : -child.pid, 'SIGKILL')
      }, timeoutMs)
    const settle = (code) => {
      clearTimeout(deadline)
      for (const signal of signals) process.off(signal, forward)
      if (code === 0) resolve(code)
      else process.stderr.write(Buffer.concat(output), () => resolve(code))
    }
    child.once('error', (error) => {
      console.error(`set-up: cannot start ${command}: ${error.message}`)
      settle(127)
    })
    child.once('close', (code, signal) => settle(code ?? 128 + constants.signals[signal]))
  })
}

/** Copies of one signal arrive within milliseconds of each other; a person needs longer to press the keys again. */
function once(deliver) {
  let lastMs = -Infinity
  return (signal) => {
    const nowMs = performance.now()
    if (nowMs - lastMs > 400) deliver(signal)
    lastMs = nowMs
  }
}

function fail(code, message) {
  console.error(message)
  process.exit(code)
}
