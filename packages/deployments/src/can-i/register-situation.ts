import { type ErrorRecord, facts, type Snapshot, valueOf } from '@restate-preflight/core'
import {
  dayMs,
  deploymentFacts,
  factOf,
  handlerKey,
  type IgnoredOption,
  type Manifest,
  type Registration,
  type RegistrationOutcome,
  type Sdk,
  sdkOf,
  type ServiceContract,
} from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { judgeStep, type StepResults } from '@restate-preflight/engine/parts'
import { type BreakingChange, breakingChanges } from './breaking-changes.ts'
import { handlerPairs, type Pair, pairsOf, signsOfOtherCode } from './changes.ts'
import { type CheckResults, type CustomChecks, runCustomChecks } from './custom-checks.ts'
import { type PlannedOptions, registryAfter } from './registry-after.ts'
import { type Use, findRecentCallers } from './uses.ts'

export interface RegisterQuestion extends CustomChecks {
  readonly step: 'register'
  /** The URL or ARN without secrets; null for a manifest alone. */
  readonly address: string | null
  /** What the deployment will be registered with. Default: no options. */
  readonly options?: PlannedOptions | undefined
  /** The names of the consequences that do not prevent a yes. */
  readonly accept: readonly string[]
  /** How long ago a call can have been made to count as use, in milliseconds. Default: one day, for which Restate retains calls. */
  readonly usedWithinMs?: number | undefined
  /** The flags of the registration that change what Restate does with it. `force` implies `breaking`. */
  readonly force?: boolean | undefined
  readonly breaking?: boolean | undefined
  /** Whether the manifest comes from a file or a copy, and not from whatever runs at a known address. */
  readonly isManifestGiven?: boolean | undefined
  readonly sendsIdToken?: boolean | undefined
}

/** What the rules of `can-i register` judge. Lists are empty if what they are derived from could not be read. */
export interface RegisterSituation {
  readonly snapshot: Snapshot
  readonly question: RegisterQuestion
  /** Undefined if the dry run or the registry could not be read. */
  readonly outcome: RegistrationOutcome | undefined
  /** What the endpoint offers; undefined if that is not known. */
  readonly manifest: Manifest | undefined
  /** The SDK of the new code. A file does not name one, so it is taken to be that of the code that it replaces. */
  readonly sdk: Sdk
  /** The same SDK with its version, as the header `x-restate-server` names it. */
  readonly sdkHeader: string | null
  readonly latest: Registration['latest']
  /** Set if the address is already registered. */
  readonly known: KnownDeployment | undefined
  /** Whether Restate would store nothing, because it knows the address and is not forced. Calls still reach the code that runs there. */
  readonly isIgnored: boolean
  /** The services that change, with their latest and their new revision. */
  readonly services: readonly Pair<ServiceContract>[]
  /** The handlers that the new code does not have, for example `Cart/expire`. */
  readonly removed: ReadonlySet<string>
  /** The calls that are not pinned, and so will run on the new code, by handler. */
  readonly waiting: ReadonlyMap<string, readonly OpenCalls[]>
  readonly open: readonly OpenCalls[]
  readonly breaking: readonly BreakingChange[]
  /** The recent callers by handler. */
  readonly uses: ReadonlyMap<string, readonly Use[]>
  readonly usedWithinMs: number
  readonly checks: CheckResults
  readonly custom: StepResults
}

export interface KnownDeployment {
  readonly id: string
  /** Its services that have a newer deployment, and keep it. */
  readonly superseded: Registration['latest']
  /** Why it is not known what runs there now; null if it is known. */
  readonly unread: ErrorRecord | null
  readonly signsOfOtherCode: readonly string[]
  readonly ignored: readonly IgnoredOption[]
  readonly pinned: readonly OpenCalls[]
}

export const registerSituation = (snapshot: Snapshot, question: RegisterQuestion): RegisterSituation => {
  const { force = false, usedWithinMs = dayMs, options = {} } = question
  const { outcome, latest = [] } = valueOf(snapshot, deploymentFacts.registration) ?? {}
  const open = valueOf(snapshot, facts.invocations)?.open ?? []
  const known = outcome?.kind === 'known' ? knownOf(outcome, latest, open, question) : undefined
  const manifest = manifestOf(outcome)
  const isIgnored = known !== undefined && !force
  const isUnchanged = manifest === undefined || (isIgnored && known.signsOfOtherCode.length === 0)
  // A service that a new deployment lacks stays on its old one. At a known address, its code is gone.
  const services = pairsOf<ServiceContract & { readonly deployment?: string }>(
    isUnchanged ? [] : latest,
    isUnchanged ? [] : manifest.services,
  ).filter(({ before, after }) => after !== undefined || before?.deployment === known?.id)
  const openBy = Map.groupBy(open, ({ service }) => service)
  const endedBy = Map.groupBy(valueOf(snapshot, facts.outcomes)?.handlers ?? [], ({ service }) => service)
  const headers = new Map(valueOf(snapshot, facts.deployments)?.map(({ id, sdk }) => [id, sdk]))
  const callerSdks = new Map(latest.map(({ name, deployment }) => [name, sdkOf(headers.get(deployment))]))
  const sdkHeader = manifest?.sdk ?? headers.get(services[0]?.before?.deployment ?? known?.id ?? '') ?? null
  const sdk = sdkOf(sdkHeader)
  const after =
    isUnchanged || isIgnored
      ? undefined
      : registryAfter(snapshot, { manifest, services, id: known?.id, address: question.address, options })
  const names = manifest?.services.map(({ name }) => name) ?? []
  return {
    snapshot,
    question,
    outcome,
    manifest,
    sdk,
    sdkHeader,
    latest,
    known,
    isIgnored,
    services,
    removed: new Set(
      services.flatMap(handlerPairs).flatMap(({ name, after }) => (after === undefined ? name : [])),
    ),
    waiting: Map.groupBy(
      open.filter(({ deployment }) => deployment === null),
      handlerKey,
    ),
    open,
    breaking: services.flatMap((pair) =>
      breakingChanges(pair, {
        open: openBy.get(pair.name) ?? [],
        ended: endedBy.get(pair.name) ?? [],
        sdk,
        callerSdks,
      }),
    ),
    uses: findRecentCallers(snapshot, usedWithinMs),
    usedWithinMs,
    custom: judgeStep(question.checks, after ?? snapshot, {
      kind: 'register',
      nodes: [],
      services: names,
      ...(question.address !== null && { address: question.address }),
      force,
      version: null,
    }),
    checks: runCustomChecks(question, snapshot, after, new Set(services.map(({ name }) => name))),
  }
}

const manifestOf = (outcome: RegistrationOutcome | undefined): Manifest | undefined =>
  outcome === undefined || outcome.kind === 'refused' || 'unread' in outcome.manifest
    ? undefined
    : outcome.manifest

const knownOf = (
  { deployment: id, registered, manifest, ignored }: Extract<RegistrationOutcome, { readonly kind: 'known' }>,
  latest: Registration['latest'],
  open: readonly OpenCalls[],
  { address, force = false }: RegisterQuestion,
): KnownDeployment => {
  const names = new Set(registered.services.map(({ name }) => name))
  return {
    id,
    superseded: latest.filter(({ name, deployment }) => !force && names.has(name) && deployment !== id),
    ignored: force ? [] : ignored,
    unread: 'unread' in manifest && (force || !isLambdaVersion(address ?? '')) ? manifest.unread : null,
    signsOfOtherCode: 'unread' in manifest ? [] : signsOfOtherCode(registered, manifest),
    pinned: open.filter(({ deployment }) => deployment === id),
  }
}

/** Why a fact could not be read, as a list with at most one error. */
export const errorsOf = (snapshot: Snapshot, fact: Parameters<typeof factOf>[1]): readonly ErrorRecord[] => {
  const read = factOf(snapshot, fact)
  return read.status === 'unavailable' ? [read.error] : []
}

/** Whether an address is the ARN of a published version of a Lambda function. Unlike an alias or `$LATEST`, its code cannot change. */
export const isLambdaVersion = (address: string): boolean => /^arn:.*:function:[^:]+:\d+$/.test(address)
