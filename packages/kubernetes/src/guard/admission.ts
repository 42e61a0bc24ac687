import { PreflightError } from '@restate-preflight/core'
import * as z from 'zod/mini'

const requestSchema = z.object({
  uid: z.string(),
  resource: z.object({ resource: z.string() }),
  subResource: z.optional(z.string()),
  operation: z.string(),
  namespace: z.optional(z.string()),
  // Missing if a collection is deleted.
  name: z.optional(z.string()),
  userInfo: z.object({ username: z.optional(z.string()) }),
  dryRun: z.optional(z.boolean()),
  object: z.nullish(z.looseObject({})),
  oldObject: z.nullish(z.looseObject({})),
})

const reviewSchema = z.object({ apiVersion: z.literal('admission.k8s.io/v1'), request: requestSchema })

/** What the API server is about to do. */
export type AdmissionRequest = z.infer<typeof requestSchema>

/** The answer to the API server. */
export type Admission =
  | { readonly isAllowed: true; readonly warning: string | null }
  | { readonly isAllowed: false; readonly message: string }

/**
 * The request in the body of a call to the webhook.
 * @throws PreflightError RP1274
 */
export const requestIn = (body: unknown): AdmissionRequest => {
  const parsed = reviewSchema.safeParse(body)
  if (parsed.success) return parsed.data.request
  throw new PreflightError('RP1274', 'The request is not an AdmissionReview of admission.k8s.io/v1.')
}

/** The body of the response. `kubectl drain` and autoscalers try again after code 429, and give up after any other. */
export const reviewOf = ({ uid }: AdmissionRequest, admission: Admission): object => ({
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  response: admission.isAllowed
    ? { uid, allowed: true, warnings: admission.warning === null ? [] : [admission.warning] }
    : { uid, allowed: false, status: { code: 429, reason: 'TooManyRequests', message: admission.message } },
})

/** The default `timeoutSeconds` of a webhook. */
const defaultTimeoutMs = 10_000

/** The longest `timeoutSeconds` that Kubernetes accepts. */
export const maxTimeoutMs = 30_000

/** The API server rounds its timeout up to seconds, and the response needs time too. */
const marginMs = 2_000

/**
 * How long a decision may take, from the `timeout` in the URL of the call. A late denial would count as a failure of the webhook, which
 * `failurePolicy: Ignore` turns into a yes.
 */
export const deadlineFor = (timeout: string | undefined): number => {
  const [, seconds] = /^(\d+)s$/.exec(timeout ?? '') ?? []
  const timeoutMs = seconds === undefined ? defaultTimeoutMs : Math.min(Number(seconds) * 1_000, maxTimeoutMs)
  return Math.max(timeoutMs - marginMs, timeoutMs / 2)
}
