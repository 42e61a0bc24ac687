import { execa } from 'execa'

/** Whether containers can run on this machine, or the reason why not. */
export type EngineAvailability =
  | { readonly available: true; readonly version: string }
  | { readonly available: false; readonly reason: string }

const TIMEOUT_MS = 60_000

const docker = (...args: readonly string[]) =>
  execa('docker', args, { timeout: TIMEOUT_MS, killSignal: 'SIGKILL', reject: false, stdin: 'ignore' })

/**
 * Whether a Docker engine responds. Uses the docker command, because the guardian also needs it to remove containers after this
 * process has died.
 */
export async function dockerAvailable(): Promise<EngineAvailability> {
  if (process.platform !== 'linux') {
    // On other systems, the engine runs in a virtual machine. Its networks are not reachable, and the installed binary does not run
    // there.
    return { available: false, reason: 'the containers driver requires Linux' }
  }
  // Nodes are reached at their addresses on a bridge, which only exists on the host of the engine.
  const host =
    process.env['DOCKER_HOST'] ||
    (await docker('context', 'inspect', '--format', '{{.Endpoints.docker.Host}}')).stdout
  if (/^(?:tcp|ssh|https?):/u.test(host ?? ''))
    return { available: false, reason: 'the Docker engine is remote' }
  const result = await docker('version', '--format', '{{.Server.Version}}')
  if (result.code === 'ENOENT') return { available: false, reason: 'Docker is not installed' }
  // A missing program also gives this code if the user cannot enter a folder of the PATH.
  if (result.code === 'EACCES') return { available: false, reason: 'Docker is not installed for this user' }
  if (result.exitCode === 0) {
    const { stdout } = await docker('info', '--format', '{{.OperatingSystem}} {{.SecurityOptions}}')
    if (/Docker Desktop|rootless/u.test(stdout))
      return {
        available: false,
        reason: 'the networks of Docker Desktop and rootless Docker are not reachable',
      }
    return { available: true, version: result.stdout.trim() }
  }
  const said = result.stderr.trim() || result.shortMessage || 'docker version failed'
  return {
    available: false,
    reason: `the Docker engine does not respond: ${said.split('\n').at(-1) ?? said}`,
  }
}

/**
 * Whether to skip tests that need containers: undefined to run them, or else the reason, which is printed once. With CI=true, a
 * missing engine throws an error, so that a pipeline cannot skip these tests unnoticed.
 */
export function whyNoContainers(): Promise<string | undefined> {
  return (decision ??= decide())
}

let decision: Promise<string | undefined> | undefined

async function decide(): Promise<string | undefined> {
  const engine = await dockerAvailable()
  if (engine.available) return undefined
  if (process.env['CI'] === 'true')
    throw new Error(`${engine.reason}. If CI=true, container tests must not be skipped.`)
  console.warn(
    `SKIPPED container tests: ${engine.reason}. To install and start Docker, run tools/docker-engine.sh`,
  )
  return engine.reason
}
