import * as z from 'zod/mini'
// `z.core` would add all translations of zod to the bundle.
import { toDotPath } from 'zod/v4/core'
import { hasAbility, releasesOfMinor } from '@restate-preflight/core/helpers'
import { isServiceName } from '@restate-preflight/core/host'
import { schemaMistakes } from './schema-mistakes.ts'

/**
 * Why a version of Restate refuses a manifest, whatever is registered, as clauses. `npm run proof -- manifests` compares this with real
 * servers.
 */
export const listManifestRefusals = (json: unknown, version: string): readonly string[] => {
  const { data, error } = schemaFor(version).safeParse(json)
  if (error !== undefined) return error.issues.map(issueText)
  const { minProtocolVersion: min, maxProtocolVersion: max, services } = data
  return [
    ...(min > max ? ['minProtocolVersion is greater than maxProtocolVersion'] : []),
    ...services.flatMap(invalidNames),
    // Of two services with the same name, Restate keeps the last.
    ...[...new Map(services.map((one) => [one.name, one])).values()].flatMap((service) =>
      service.handlers.flatMap((handler) =>
        handlerMistakes(handler, service, version).map(
          (mistake) => `${service.name}/${handler.name} ${mistake}`,
        ),
      ),
    ),
  ]
}

/** Restate refuses properties that it does not know. It is not known which ones later versions add. */
const schemaFor = (version: string) => {
  // A version that is not in the table may know more properties.
  const isKnown = releasesOfMinor(version).length > 0
  const object = <Shape extends z.core.$ZodLooseShape>(shape: Shape) =>
    (isKnown ? z.strictObject(shape) : z.object(shape)) as z.ZodMiniObject<Shape>
  const count = z.nullish(z.number().check(z.nonnegative(), z.refine(Number.isInteger)))
  const [flag, text] = [z.nullish(z.boolean()), z.nullish(z.string())]
  const options = {
    name: z.string(),
    documentation: text,
    metadata: z.optional(z.record(z.string(), z.string())),
    ingressPrivate: flag,
    enableLazyState: flag,
    idempotencyRetention: count,
    journalRetention: count,
    inactivityTimeout: count,
    abortTimeout: count,
    retryPolicyInitialInterval: count,
    retryPolicyMaxInterval: count,
    retryPolicyMaxAttempts: count,
    retryPolicyExponentiationFactor: z.nullish(z.number()),
    retryPolicyOnMaxAttempts: z.nullish(z.enum(['PAUSE', 'KILL'])),
    eagerStateKeysWhitelist: z.optional(
      hasAbility(version, 'eager-state-keys') ? z.array(z.string()) : z.never(),
    ),
  }
  const body = { contentType: text, jsonSchema: z.optional(z.unknown()) }
  const handler = object({
    ...options,
    ty: z.nullish(z.enum(['EXCLUSIVE', 'SHARED', 'WORKFLOW'])),
    workflowCompletionRetention: count,
    input: z.nullish(object({ ...body, required: flag })),
    output: z.nullish(object({ ...body, setContentTypeIfEmpty: flag })),
  })
  return object({
    protocolMode: z.enum(['BIDI_STREAM', 'REQUEST_RESPONSE']),
    minProtocolVersion: z.int32(),
    maxProtocolVersion: z.int32(),
    lambdaCompression: z.nullish(z.literal('zstd')),
    services: z.array(
      object({
        ...options,
        ty: z.enum(['SERVICE', 'VIRTUAL_OBJECT', 'WORKFLOW']),
        handlers: z.array(handler),
      }),
    ),
  })
}

type Service = z.infer<ReturnType<typeof schemaFor>>['services'][number]
type Handler = Service['handlers'][number]

const issueText = (issue: z.core.$ZodIssue): string =>
  issue.code === 'unrecognized_keys'
    ? `${toDotPath([...issue.path, ...issue.keys.slice(0, 1)])} is an unknown property`
    : `${toDotPath(issue.path)} is missing or invalid`

const invalidNames = ({ name, handlers }: Service): readonly string[] => [
  ...(isServiceName(name)
    ? []
    : [
        `the name of the service "${name}" must start with a letter, and have only letters, digits, underscores, dots and hyphens`,
      ]),
  ...(/^(?:restate|openapi$)/i.test(name) ? [`the name ${name} is reserved`] : []),
  ...handlers
    .filter((handler) => !/^(?:[a-z]|_[a-z\d])\w*$/i.test(handler.name))
    .map(
      (handler) =>
        `the name of the handler "${handler.name}" of ${name} must start with a letter, and have only letters, digits and underscores`,
    ),
]

const handlerTypes = { SERVICE: 'SHARED', VIRTUAL_OBJECT: 'EXCLUSIVE', WORKFLOW: 'WORKFLOW' } as const

const handlerMistakes = (handler: Handler, service: Service, version: string): readonly string[] => {
  const { input, output } = handler
  const ty = handler.ty ?? 'SHARED'
  const mistakes: readonly (readonly [boolean, string])[] = [
    [
      ty !== 'SHARED' && ty !== handlerTypes[service.ty],
      `has the type ${ty}, which a ${service.ty} does not allow`,
    ],
    [
      ty !== 'WORKFLOW' && typeof handler.workflowCompletionRetention === 'number',
      'sets a workflow retention, but is not a workflow handler',
    ],
    [
      ty === 'WORKFLOW' && typeof handler.idempotencyRetention === 'number',
      'sets an idempotency retention, but is a workflow handler',
    ],
    [
      service.ingressPrivate === true && handler.ingressPrivate === false,
      'is public, but its service is private',
    ],
    [
      !/^(?:\*\/\*$|(?!\*\/)[^/]*\/)/.test(input?.contentType?.trim() ?? '*/*'),
      `has the input content type ${JSON.stringify(input?.contentType)}, which is not TYPE/SUBTYPE`,
    ],
    [
      /(?![\t\x80-\x9f])\p{Cc}/u.test(output?.contentType ?? ''),
      'has a control character in its output content type',
    ],
  ]
  return [
    ...mistakes.flatMap(([applies, text]) => (applies ? text : [])),
    // Restate drops a schema that has no content type.
    ...Object.entries({ input, output }).flatMap(([side, body]) =>
      (typeof body?.contentType === 'string' ? schemaMistakes(body.jsonSchema ?? true, version) : [])
        .slice(0, 1)
        .map((mistake) => `has an invalid ${side} schema: ${mistake}`),
    ),
  ]
}
