import { PreflightError } from '@restate-preflight/core'
import {
  jsonErrorPosition,
  type Manifest,
  type ServiceContract,
  type Times,
} from '@restate-preflight/core/host'
import type { CodeOptions, Json } from '@restate-preflight/core/model'
import * as z from 'zod/mini'
// `z.core` would add all translations of zod to the bundle.
import { toDotPath } from 'zod/v4/core'
import { fitsInMemory, jsonFitsInMemory, tooLargeForMemory } from '../memory.ts'
import { codeOptionsOf } from '../admin/code-options.ts'
import { metadataOf } from '../admin/registry.ts'
import { byName, handlerKindOf, measureAndMask, retriesOf, schemaOf, serviceKindOf } from './contracts.ts'

/** A manifest that Restate has not checked. */
export interface UncheckedManifest extends Manifest {
  readonly json: unknown
}

/**
 * Parses the response of an endpoint to `GET /discover`. `origin` names where the text is from, for errors.
 * @throws PreflightError RP1051
 */
export const parseManifest = (text: string, origin: string): UncheckedManifest => {
  const invalid = (reason: string) =>
    new PreflightError('RP1051', `${origin} is not a manifest: ${reason}`, { target: origin })
  const tooLarge = () => new PreflightError('RP1051', `${origin} is ${tooLargeForMemory}`, { target: origin })
  if (!jsonFitsInMemory(text)) throw tooLarge()
  const json = jsonIn(text)
  if (json === undefined) {
    const { line, column } = jsonErrorPosition(text)
    throw invalid(
      text.trim() === '' ? 'it is empty' : `it is not valid JSON (line ${line}, column ${column})`,
    )
  }
  if (isDeeperThan(maxDepth, json)) throw invalid(`it is nested more than ${maxDepth} levels deep`)
  if (!fitsInMemory(bytesToValidate(json))) throw tooLarge()
  const { data, error } = manifestSchema.safeParse(json, untilFirstError)
  if (error !== undefined) {
    const path = toDotPath(error.issues[0]?.path ?? [])
    throw invalid(path === '' ? 'it is not an object' : `${path} is missing or invalid`)
  }
  return {
    json,
    minProtocol: data.minProtocolVersion,
    maxProtocol: data.maxProtocolVersion,
    sdk: null,
    ...measureAndMask(data.services.map(contractOf).sort(byName)),
  }
}

/** With 100,000 errors, zod exceeds the size of the stack. */
const untilFirstError = { abortEarly: true, reportInput: false }

const jsonIn = (text: string): unknown => {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}

/** The limit of Restate's parser. */
const maxDepth = 127

const isDeeperThan = (levels: number, value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  (levels === 0 || Object.values(value).some((part) => isDeeperThan(levels - 1, part)))

/** The JSON schemas of handlers start at this depth. */
const schemaDepth = 6

/** Validation keeps a copy of each value, or an error about it. For the parts of a JSON schema, that is only a text. */
const bytesToValidate = (value: unknown, depth = 0): number =>
  (typeof value === 'object' && value !== null ? Object.values(value) : []).reduce<number>(
    (sum, part) => sum + bytesToValidate(part, depth + 1),
    depth <= schemaDepth ? 1_200 : 200,
  )

const ms = z.nullish(z.number().check(z.nonnegative()))
const protocol = z.int().check(z.positive())
const options = z.object({
  name: z.string().check(z.minLength(1)),
  ingressPrivate: z.nullish(z.boolean()),
  metadata: z.optional(z.unknown()),
  idempotencyRetention: ms,
  journalRetention: ms,
  workflowCompletionRetention: ms,
  inactivityTimeout: ms,
  abortTimeout: ms,
  // An invalid value is left to the list of refusals, which explains it.
  documentation: z.catch(z.nullish(z.string()), null),
  enableLazyState: z.catch(z.nullish(z.boolean()), null),
  eagerStateKeysWhitelist: z.catch(z.nullish(z.array(z.string())), null),
  retryPolicyInitialInterval: z.catch(ms, null),
  retryPolicyMaxInterval: z.catch(ms, null),
  retryPolicyExponentiationFactor: z.catch(ms, null),
  retryPolicyMaxAttempts: z.nullish(z.number()),
  retryPolicyOnMaxAttempts: z.nullish(z.enum(['PAUSE', 'KILL'])),
})
const payload = z.nullish(
  z.object({ contentType: z.nullish(z.string()), jsonSchema: z.optional(z.custom<Json>()) }),
)
const handlerSchema = z.extend(options, {
  ty: z.nullish(z.enum(['EXCLUSIVE', 'SHARED', 'WORKFLOW'])),
  input: payload,
  output: payload,
})
const serviceSchema = z.extend(options, {
  ty: z.enum(['SERVICE', 'VIRTUAL_OBJECT', 'WORKFLOW']),
  handlers: z.array(handlerSchema),
})
const manifestSchema = z.object({
  services: z.array(serviceSchema),
  minProtocolVersion: protocol,
  maxProtocolVersion: protocol,
})

const contractOf = (service: z.infer<typeof serviceSchema>): ServiceContract => {
  const kind = serviceKindOf(service.ty)
  // Restate shows the retention of the `run` handler as that of its workflow.
  const run = service.handlers.find(({ ty }) => ty === 'WORKFLOW')
  return {
    name: service.name,
    kind,
    isPublic: service.ingressPrivate !== true,
    ...metadataOf(service),
    ...readManifestOptions(service),
    times: timesOf({ ...service, workflowCompletionRetention: run?.workflowCompletionRetention }),
    retries: retriesOf(service.retryPolicyMaxAttempts, service.retryPolicyOnMaxAttempts),
    handlers: service.handlers
      .map((handler) => ({
        name: handler.name,
        kind: handlerKindOf(handler.ty ?? (kind === 'virtual-object' ? 'EXCLUSIVE' : 'SHARED')),
        isPublic: (handler.ingressPrivate ?? service.ingressPrivate) !== true,
        ...metadataOf(handler),
        ...readManifestOptions(handler),
        times: timesOf({ ...handler, workflowCompletionRetention: null }),
        retries: retriesOf(handler.retryPolicyMaxAttempts, handler.retryPolicyOnMaxAttempts),
        inputType: contentTypeOf(handler.input, '*/*'),
        outputType: contentTypeOf(handler.output, 'application/json'),
        input: bodySchemaOf(handler.input),
        output: bodySchemaOf(handler.output),
      }))
      .sort(byName),
  }
}

/** The content type as the Admin API would show it. */
const contentTypeOf = (body: z.infer<typeof payload>, byDefault: string): string | null => {
  if (body === undefined || body === null) return byDefault
  const { title, type } = Object(bodySchemaOf(body)) as Record<string, unknown>
  return typeof title === 'string' || typeof type === 'string'
    ? 'application/json'
    : (body.contentType?.trim() ?? null)
}

/** Restate drops a schema that has no content type. */
const bodySchemaOf = (body: z.infer<typeof payload>): Json =>
  typeof body?.contentType === 'string' ? schemaOf(body.jsonSchema) : null

const readManifestOptions = (own: z.infer<typeof options>): CodeOptions => {
  const duration = (value: z.infer<typeof ms>) => (value == null ? null : `${value}ms`)
  return codeOptionsOf({
    documentation: own.documentation,
    enable_lazy_state: own.enableLazyState,
    state_preload_policy:
      own.enableLazyState === true ? { Partial: own.eagerStateKeysWhitelist ?? [] } : null,
    retry_policy: {
      initial_interval: duration(own.retryPolicyInitialInterval),
      exponentiation_factor: own.retryPolicyExponentiationFactor,
      max_interval: duration(own.retryPolicyMaxInterval),
      max_attempts: own.retryPolicyMaxAttempts,
      on_max_attempts: own.retryPolicyOnMaxAttempts,
    },
  })
}

const timesOf = (own: z.infer<typeof options>): Times => ({
  'idempotency-retention': own.idempotencyRetention ?? undefined,
  'journal-retention': own.journalRetention ?? undefined,
  'workflow-completion-retention': own.workflowCompletionRetention ?? undefined,
  'inactivity-timeout': own.inactivityTimeout ?? undefined,
  'abort-timeout': own.abortTimeout ?? undefined,
})
