import { validateHeaderName, validateHeaderValue } from 'node:http'
import {
  type Candidate,
  type DeploymentReads,
  type ManifestSource,
  parseDeploymentAddress,
  parseManifest,
  predictOptions,
  throughTunnel,
  type UncheckedManifest,
} from '@restate-preflight/cluster/deployments'
import { mebibyte, readAtMost } from '@restate-preflight/config'
import { decodeText } from '@restate-preflight/core/text'
import { PreflightError } from '@restate-preflight/core'
import { fileProblem, isMasked } from '@restate-preflight/core/host'
import {
  consequenceKinds,
  type DeploymentQuestion,
  generalConsequences,
} from '@restate-preflight/deployments'
import { splitNames, durationOf } from '../../flags/flag-values.ts'
import type { DeploymentFlags } from '../../flags/deployment-flags.ts'

/** A question for the engine, and what to read for it. Only the reads contain secrets. */
export interface QuestionWithReads {
  readonly question: DeploymentQuestion
  readonly reads: DeploymentReads
}

/**
 * An ID, or an address without secrets.
 * @throws PreflightError RP1050
 */
export const parseDeploymentWord = (name: string | undefined): string | undefined =>
  name === undefined || name.startsWith('dp_') ? name : parseDeploymentAddress(name).shown

/**
 * The values of `--extra-header`.
 * @throws PreflightError RP1007
 */
export const headersIn = (values: readonly string[] | undefined): Candidate['headers'] =>
  values && Object.fromEntries(values.map(headerIn))

const usage = (message: string): PreflightError => new PreflightError('RP1007', message)

/**
 * The question of `can-i remove deployment`.
 * @throws PreflightError RP1007 or RP1050.
 */
export const askToRemove = (
  name: string | undefined,
  { unused = false }: DeploymentFlags,
): QuestionWithReads => {
  if (unused === (name !== undefined))
    throw usage('Name the deployment with can-i remove deployment ID|URL, or use --unused, but not both.')
  return {
    question: { step: 'remove-deployment', deployment: parseDeploymentWord(name) ?? null },
    reads: { fact: 'attempts' },
  }
}

/**
 * The question of `can-i register`.
 * @throws PreflightError RP1007, RP1050 or RP1051.
 */
export const askToRegister = (
  name: string | undefined,
  flags: DeploymentFlags,
  adminUrl: string | null,
  env: NodeJS.ProcessEnv,
): QuestionWithReads => {
  const accept = acceptedIn(flags.accept ?? [])
  const candidate = name === undefined ? undefined : candidateOf(name, flags, adminUrl)
  const manifest = manifestIn(flags)
  const usedWithinMs = durationOf('used-within', flags['used-within'], '1h')
  const question = {
    step: 'register',
    address: candidate?.shown ?? null,
    // These values differ in each job, so at a known address they do not count as a change that Restate would ignore.
    options:
      candidate &&
      predictOptions({ ...candidate, metadata: { ...inferMetadata(env), ...candidate.metadata } }),
    accept,
    usedWithinMs,
    isManifestGiven: manifest !== undefined,
    force: flags.force,
    breaking: flags.breaking,
    sendsIdToken: idTokenOf(flags) !== undefined,
  } as const
  if (candidate !== undefined) return { question, reads: { fact: 'registration', candidate, manifest } }
  if (manifest !== undefined) return { question, reads: { fact: 'registration', manifest } }
  throw usage('Name the deployment: can-i register URL|ARN, or use --manifest FILE|URL.')
}

const acceptedIn = (values: readonly string[]): readonly string[] => {
  const names = splitNames(values)
  const invalid = names.find(
    (name) =>
      !generalConsequences.includes(name) &&
      !consequenceKinds.some((kind) => new RegExp(`^${kind}:.`).test(name)),
  )
  if (invalid === undefined) return names
  throw usage(
    `Invalid value for --accept: "${invalid}". Use ${generalConsequences.join(', ')}, or the name that the answer shows, such as public:Cart. That name starts with one of: ${consequenceKinds.join(', ')}.`,
  )
}

const urlFlags = [
  'use-http1.1',
  'gcp-id-token',
  'gcp-audience',
  'gcp-impersonate-service-account',
  'tunnel-name',
] as const

const candidateOf = (name: string, flags: DeploymentFlags, adminUrl: string | null): Candidate => {
  // Without a scheme, the name of a file would be taken for a host.
  if (/^[^:]*\.json$/i.test(name))
    throw usage(`"${name}" is not a URL or an ARN. To ask about a file, use --manifest ${name}.`)
  const parsed = parseDeploymentAddress(name)
  if (isMasked(parsed.address.replace(/[?#].*|\/\/[^/]*@/gs, '')))
    throw usage(
      'A part of this address is masked. Use the whole address, which `restate deployments list` shows.',
    )
  const { 'use-http1.1': useHttp1, 'assume-role-arn': assumeRoleArn, 'extra-header': headers } = flags
  const isLambda = parsed.address.startsWith('arn:')
  const urlFlag = urlFlags.find((flag) => flags[flag] !== undefined)
  if (isLambda && urlFlag !== undefined) throw usage(`--${urlFlag} is only for a URL, not for an ARN.`)
  if (!isLambda && assumeRoleArn !== undefined)
    throw usage('--assume-role-arn is only for an ARN, not for a URL.')
  const tunnel = flags['tunnel-name']
  return {
    ...(tunnel === undefined
      ? parsed
      : parseDeploymentAddress(throughTunnel(parsed.address, tunnel, adminUrl))),
    useHttp1,
    assumeRoleArn,
    headers: headersIn(headers),
    idToken: idTokenOf(flags),
    metadata: flags.metadata && Object.fromEntries(flags.metadata.map(metadataIn)),
    isBreaking: flags.force || flags.breaking,
  }
}

/** As in Restate's CLI, each of the other two flags implies `--gcp-id-token`. */
const idTokenOf = (flags: DeploymentFlags): Candidate['idToken'] => {
  const { 'gcp-audience': audience, 'gcp-impersonate-service-account': serviceAccount } = flags
  return (flags['gcp-id-token'] ?? audience ?? serviceAccount) === undefined
    ? undefined
    : { audience, serviceAccount }
}

/** The metadata that Restate's CLI adds in GitHub Actions. */
const inferMetadata = (env: NodeJS.ProcessEnv): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries({
      'git.commit.sha': env['GITHUB_SHA'],
      'github.repository': env['GITHUB_REPOSITORY'],
      'github.actions.run.id': env['GITHUB_RUN_ID'],
    }).flatMap(([name, value = '']) => (value === '' ? [] : [[name, value]])),
  )

const metadataIn = (text: string): readonly [string, string] => {
  const [, name, value = ''] = /^([^=]*)=(.*)$/s.exec(text) ?? []
  if (name !== undefined) return [name, value]
  throw usage(`Invalid value for --metadata: "${text}". Use NAME=VALUE.`)
}

/** The error does not repeat the header, because it can be a secret. */
const headerIn = (text: string): readonly [string, string] => {
  const [, name = '', value = ''] = /^([^=:]*)[=:](.*)$/s.exec(text)?.map((part) => part.trim()) ?? []
  try {
    validateHeaderName(name)
    validateHeaderValue(name, value)
    return [name.toLowerCase(), value]
  } catch {
    throw usage('Invalid value for --extra-header. Use NAME=VALUE, on one line.')
  }
}

/** A copy for a replay runs the new code, so it has the new manifest too. */
const manifestIn = ({
  manifest,
  'replay-on': replayOn,
  'extra-header': headers,
}: DeploymentFlags): ManifestSource | undefined => {
  if (manifest !== undefined && !/^(?:https?:\/\/|[\w.-]+:\d+(?:\/|$))/i.test(manifest.trim()))
    return readManifest(manifest)
  const url = manifest?.replace(/\/discover\/?$/, '') ?? replayOn
  return url === undefined
    ? undefined
    : { copy: { ...parseDeploymentAddress(url), headers: headersIn(headers) } }
}

const maxManifestMiB = 16

const readManifest = (file: string): UncheckedManifest => {
  const bytes = bytesOf(file)
  if (bytes === null) throw unreadable(file, `it is larger than ${maxManifestMiB} MiB`)
  return parseManifest(decodeText(bytes), file)
}

const bytesOf = (file: string): Uint8Array | null => {
  try {
    return readAtMost(file, maxManifestMiB * mebibyte)
  } catch (cause) {
    throw unreadable(file, fileProblem(cause))
  }
}

const unreadable = (file: string, reason: string): PreflightError =>
  new PreflightError('RP1051', `Cannot read the manifest ${file === '' ? '""' : file}: ${reason}`, {
    target: file,
  })
