import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { text } from 'node:stream/consumers'
import { isatty } from 'node:tty'
import { codeOf, isProgramMissing } from '@restate-preflight/core/host'
import * as z from 'zod/mini'

/** The field `exec` of a user in a kubeconfig. */
export interface LoginProgram {
  readonly command: string
  readonly args?: readonly string[] | null
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null
  readonly apiVersion?: string
  readonly interactiveMode?: 'Never' | 'IfAvailable' | 'Always'
  readonly installHint?: string
  readonly provideClusterInfo?: boolean
  /** Added for `provideClusterInfo`. The same program then has another login for each cluster. */
  readonly cluster?: object
}

const statusSchema = z.object({
  token: z.optional(z.string()),
  clientCertificateData: z.optional(z.string()),
  clientKeyData: z.optional(z.string()),
  expirationTimestamp: z.nullish(z.string()),
})

/** What a login program returns. */
export type Login = z.infer<typeof statusSchema>

/** Whether a user is there to answer a prompt, or to open a link. */
export const hasTerminal = (): boolean => isatty(0) || isatty(2)

const promptTimeoutMs = 300_000

/** The requests of one run share a failure, so that the user is not asked again for each. */
const retryAfterMs = 5_000

/** All clients of this process share a login. It is valid until `untilMs`. */
const logins = new Map<string, { readonly login: Promise<Login>; untilMs: number }>()

/**
 * Runs a login program unless its last result is still valid. The client would also do that, but it hides the prompts of the program.
 * `timeoutMs` only applies without a terminal.
 */
export const logIn = (program: LoginProgram, timeoutMs: number): Promise<Login> => {
  const key = JSON.stringify(program)
  const known = logins.get(key)
  if (known !== undefined && Date.now() < known.untilMs) return known.login
  const entry = { login: run(program, hasTerminal() ? promptTimeoutMs : timeoutMs), untilMs: Infinity }
  logins.set(key, entry)
  entry.login.then(
    ({ expirationTimestamp: end }) => (entry.untilMs = end == null ? Infinity : Date.parse(end)),
    () => (entry.untilMs = Date.now() + retryAfterMs),
  )
  return entry.login
}

/** Kubernetes has rejected the login, so the program runs again soon. */
export const distrustLogin = (program: LoginProgram): void => {
  const known = logins.get(JSON.stringify(program))
  if (known !== undefined) known.untilMs = Math.min(known.untilMs, Date.now() + retryAfterMs)
}

const run = async (program: LoginProgram, timeoutMs: number): Promise<Login> => {
  const { command, args, env, apiVersion, interactiveMode, installHint = '', cluster } = program
  const interactive = isatty(0) && interactiveMode !== 'Never'
  if (interactiveMode === 'Always' && !interactive)
    throw new Error(`the login program ${command} needs a terminal`)
  const signal = AbortSignal.timeout(timeoutMs)
  const child = spawn(command, args ?? [], {
    env: {
      ...process.env,
      ...Object.fromEntries(env?.map(({ name, value }) => [name, value]) ?? []),
      KUBERNETES_EXEC_INFO: JSON.stringify({
        apiVersion,
        kind: 'ExecCredential',
        spec: { cluster, interactive },
      }),
    },
    stdio: [interactive ? 'inherit' : 'ignore', 'pipe', isatty(2) ? 'inherit' : 'pipe'],
    signal,
  })
  let printed = ''
  child.stderr?.setEncoding('utf8').on('data', (piece: string) => {
    process.stderr.write(piece)
    printed = (printed + piece).slice(-1_000)
  })
  const failure = (what: string, details = printed) =>
    new Error([`the login program ${command} ${what}`, details.trim()].filter(Boolean).join(': '))
  const [output] = await Promise.all([
    child.stdout === null ? '' : text(child.stdout),
    once(child, 'close'),
  ]).catch((error: unknown) => {
    // Its own children may keep the pipes open.
    for (const stream of child.stdio) stream?.destroy()
    if (signal.aborted) throw failure(`did not finish within ${timeoutMs / 1_000} s`)
    const path = env?.findLast(({ name }) => name === 'PATH')?.value ?? process.env['PATH']
    const code = isProgramMissing(codeOf(error), command, path, existsSync) ? 'ENOENT' : codeOf(error)
    throw failure(`could not be started (${code})`, installHint)
  })
  if (child.exitCode !== 0) throw failure(`failed with ${child.signalCode ?? `exit code ${child.exitCode}`}`)
  try {
    return z.object({ status: statusSchema }).parse(JSON.parse(output)).status
  } catch {
    // The error would quote the output, which may contain a secret.
    throw failure('did not print an ExecCredential')
  }
}
