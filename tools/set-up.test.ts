import { spawn } from 'node:child_process'
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'

/** A server that needs some time to clean up after a signal. Prints when it is ready, and counts the received signals. */
const slowScript = `
import { writeFileSync } from 'node:fs'
let seen = []
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {
  seen.push(signal)
  setTimeout(() => { writeFileSync('cleaned-up.json', JSON.stringify(seen)); process.exit(7) }, 900)
})
setInterval(() => {}, 1000)
console.log('up')
`

const tasks = {
  five: { command: 'node five.mjs' },
  hello: { command: 'echo hello' },
  slow: { command: 'node slow.mjs' },
  proof: {
    group: {
      quiet: { about: 'is quiet', phase: 'greeting', command: 'echo hello' },
      fails: { about: 'is quiet, and fails', phase: 'failing', command: 'node five.mjs' },
      built: { about: 'needs a build', needs: ['hello'], command: 'node five.mjs' },
      broken: { about: 'needs a build that fails', needs: ['five'], command: 'echo hello' },
    },
  },
}

let folder: string | undefined

afterEach(async () => {
  if (folder !== undefined) await rm(folder, { recursive: true, force: true })
})

describe('set-up', { timeout: 20_000 }, () => {
  it('installs once, says so in one line, and hands over options and exit code', async () => {
    const root = await clone({ linked: true })
    const first = await setUp(root, ['five', '--', 'x y']).ended
    const second = await setUp(root, ['five', 'z']).ended
    expect(first).toEqual({
      code: 5,
      stdout: '["--","x y"]\n',
      stderr: 'set-up: installing the pinned dependencies (npm ci), once per package-lock.json …\n',
    })
    expect(second).toEqual({ code: 5, stdout: '["z"]\n', stderr: '' })
  })

  it('does not run the script when npm ci fails, and says so', async () => {
    const root = await clone({ unlocked: true })
    const { code, stdout, stderr } = await setUp(root, ['five']).ended
    expect(code).not.toBe(0)
    expect(stdout).toBe('')
    expect(stderr).toMatch(/set-up: npm ci failed \(exit \d+\), and nothing else was run\./u)
  })

  it.each(['SIGINT', 'SIGTERM', 'SIGHUP'] as const)(
    'delivers copies of %s as one and waits for the clean-up',
    async (signal) => {
      const root = await clone()
      const running = setUp(root, ['slow'])
      await running.printed('up')
      running.child.kill(signal)
      running.child.kill(signal)
      expect(await running.ended).toMatchObject({ code: 7 })
      expect(JSON.parse(await readFile(join(root, 'cleaned-up.json'), 'utf8'))).toEqual([signal])
    },
  )

  it('runs what a task needs up to the first failure, and gives the options to the task', async () => {
    const root = await clone()
    expect(await setUp(root, ['proof', 'built', 'x']).ended).toMatchObject({
      code: 5,
      stdout: 'hello\n["x"]\n',
    })
    expect(await setUp(root, ['proof', 'broken', 'x']).ended).toMatchObject({ code: 5, stdout: '[]\n' })
  })

  it('prints a line for a phase, and its output only after a failure', async () => {
    const root = await clone()
    expect(await setUp(root, ['proof', 'quiet', '--no-build']).ended).toEqual({
      code: 0,
      stdout: '',
      stderr: 'set-up: greeting …\n',
    })
    expect(await setUp(root, ['proof', 'fails', '--no-build']).ended).toEqual({
      code: 5,
      stdout: '',
      stderr: 'set-up: failing …\n[]\n',
    })
  })

  it('neither installs nor builds with --no-build', async () => {
    const root = await clone({ unlocked: true })
    const ended = await setUp(root, ['proof', 'built', '--no-build', 'x']).ended
    expect(ended).toEqual({ code: 5, stdout: '["x"]\n', stderr: '' })
  })

  it('lists a group without installing, and fails if the name is wrong', async () => {
    const root = await clone({ unlocked: true })
    const { code, stdout: usage } = await setUp(root, ['proof']).ended
    expect(code).toBe(0)
    expect(usage).toContain('\n  built   needs a build\n  broken  needs a build that fails\n')
    expect(await setUp(root, ['proof', 'toString']).ended).toEqual({
      code: 64,
      stdout: '',
      stderr: `Unknown name "toString".\n\n${usage}`,
    })
  })

  it('refuses an unknown task', async () => {
    expect(await setUp(await clone(), ['nothing']).ended).toEqual({
      code: 64,
      stdout: '',
      stderr: 'set-up: unknown task "nothing". Use one of: five, hello, slow, proof\n',
    })
  })

  it('is not shortened by the npm and the shell around it', async () => {
    const root = await clone()
    const running = start('npm', ['run', '--silent', 'demo'], root)
    await running.printed('up')
    process.kill(-running.pid, 'SIGINT')
    expect(await running.ended).toMatchObject({ code: 7 })
    expect(JSON.parse(await readFile(join(root, 'cleaned-up.json'), 'utf8'))).toEqual(['SIGINT'])
  })
})

it('builds and installs the command with scripts that cmd.exe can also run', async () => {
  const { release, prepare } = await scriptsOf('../package.json')
  const { build, prepack } = await scriptsOf('../packages/cli/package.json')
  for (const command of [release, prepare, build, prepack].flatMap((script = '') => script.split(' && ')))
    expect(command).toMatch(/^(?:node|npm) [\w ./-]+$/u)
})

async function scriptsOf(manifest: string) {
  const text = await readFile(new URL(manifest, import.meta.url), 'utf8')
  return (JSON.parse(text) as { scripts: Record<string, string> }).scripts
}

/** A clone of a repository with set-up, a manifest and a lock file. The lock file contains a local package, or one is missing. */
async function clone({ linked = false, unlocked = false } = {}): Promise<string> {
  folder = await mkdtemp(join(tmpdir(), 'set-up-'))
  await mkdir(join(folder, 'tools'))
  await copyFile(new URL('set-up.mjs', import.meta.url), join(folder, 'tools', 'set-up.mjs'))
  await writeFile(join(folder, 'tools', 'tasks.mjs'), `export const tasks = ${JSON.stringify(tasks)}`)
  await writeFile(join(folder, 'slow.mjs'), slowScript)
  await writeFile(
    join(folder, 'five.mjs'),
    'console.log(JSON.stringify(process.argv.slice(2))); process.exit(5)',
  )
  await mkdir(join(folder, 'part'))
  await writeJson(folder, 'part/package.json', part)
  const locked = { name: 'clone', version: '0.0.0', dependencies: linked ? { part: 'file:part' } : {} }
  await writeJson(folder, 'package.json', {
    ...locked,
    ...(unlocked && { dependencies: { part: 'file:part' } }),
    scripts: { demo: (await scriptsOf('../package.json'))['demo']?.replace(/demo$/u, 'slow') },
  })
  await writeJson(folder, 'package-lock.json', {
    name: 'clone',
    version: '0.0.0',
    lockfileVersion: 3,
    requires: true,
    packages: {
      '': locked,
      ...(linked && { part, 'node_modules/part': { resolved: 'part', link: true } }),
    },
  })
  return folder
}

const part = { name: 'part', version: '1.0.0' }

async function writeJson(root: string, file: string, value: unknown): Promise<void> {
  await writeFile(join(root, file), JSON.stringify(value))
}

function setUp(root: string, args: readonly string[]) {
  return start(process.execPath, [join(root, 'tools', 'set-up.mjs'), ...args], root)
}

/** Starts a command as the leader of a process group, like a terminal. */
function start(command: string, args: readonly string[], cwd: string) {
  // vitest sets FORCE_COLOR, and Node warns if NO_COLOR is set as well.
  const env = { ...process.env, NO_COLOR: undefined }
  const child = spawn(command, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] })
  const { pid } = child
  if (pid === undefined) throw new Error(`cannot start ${command}`)
  let stdout = ''
  let stderr = ''
  child.stderr.on('data', (chunk: Buffer) => (stderr += chunk.toString()))
  const waiting = new Map<string, () => void>()
  child.stdout.on('data', (chunk: Buffer) => {
    stdout += chunk.toString()
    for (const [text, wake] of waiting) if (stdout.includes(text)) wake()
  })
  const ended = new Promise<{ code: number | null; stdout: string; stderr: string }>((resolve) => {
    child.once('close', (code) => {
      resolve({ code, stdout, stderr })
    })
  })
  return {
    child,
    pid,
    ended,
    printed: (text: string) => new Promise<void>((wake) => waiting.set(text, wake)),
  }
}
