import type { Manifest, RegistrationOutcome } from '@restate-preflight/core/host'
import { jsonOf } from '../admin/admin-client.ts'
import { openExchange, type AdminReply } from '../http/exchange.ts'
import type { AdminEndpoint } from '../options.ts'
import { type Candidate, maskServerText } from './candidate.ts'
import { discoveredIn, type RawRegistered } from './contracts.ts'

export type DryRun =
  | Extract<RegistrationOutcome, { readonly kind: 'new' | 'refused' }>
  | { readonly kind: 'known'; readonly deployment: string; readonly registered: Manifest }

/**
 * Lets Restate discover an endpoint and apply it to a copy of its registry. Besides queries, this is the only POST to a cluster.
 * @throws PreflightError The errors of the Admin API.
 */
export const dryRun = async (
  endpoint: AdminEndpoint,
  candidate: Candidate,
  signal: AbortSignal,
): Promise<DryRun> => {
  using exchange = openExchange(endpoint)
  const reply = await exchange.send('/deployments', bodyOf(candidate), signal)
  const hidden = (text: string) => maskServerText(text, candidate, endpoint.token)
  const refusal = refusalIn(reply, hidden)
  if (refusal !== null) return refusal
  const shown = reply.status < 300 ? reply : { ...reply, text: hideMessage(reply.text, hidden) }
  const body = jsonOf(shown, `POST ${endpoint.url}/deployments (dry run)`, endpoint) as RawRegistered
  return reply.status === 201
    ? { kind: 'new', manifest: discoveredIn(body) }
    : { kind: 'known', deployment: body.id, registered: discoveredIn(body) }
}

/**
 * Without `dry_run`, this request would register the endpoint. `force` is always sent, because it defaults to true in version 2 of the API.
 * It is never true, so that even a request that lost `dry_run` on its way cannot overwrite a deployment.
 */
const bodyOf = ({
  address,
  headers,
  useHttp1,
  assumeRoleArn,
  idToken,
  metadata,
  isBreaking,
}: Candidate): object => ({
  ...(address.startsWith('arn:')
    ? { arn: address, assume_role_arn: assumeRoleArn }
    : { uri: address, use_http_11: useHttp1, auth: idToken && authOf(idToken) }),
  additional_headers: headers,
  metadata,
  breaking: isBreaking,
  dry_run: true,
  force: false,
})

const authOf = ({ audience, serviceAccount }: NonNullable<Candidate['idToken']>): object => ({
  GoogleIdToken: { audience, impersonate_service_account: serviceAccount },
})

/** An error that is about the endpoint. Those of a proxy, and internal errors of Restate, say nothing about it. */
const refusalIn = ({ status, text }: AdminReply, hidden: (text: string) => string): DryRun | null => {
  if (status < 400) return null
  const { message, restate_code: code } = errorIn(text)
  if (typeof message !== 'string' || code === undefined) return null
  if (code === null && status !== 400 && !message.includes('bad response from the SDK')) return null
  const reason = hidden(message)
    .replaceAll(/\[META\d+\] /g, '')
    .replace(/ (?:Response headers|Discovery response): .*/s, '')
    .replaceAll(/\s+/g, ' ')
  return {
    kind: 'refused',
    code: typeof code === 'string' ? code : null,
    message: reason.slice(0, 400).replace(/[. ]+$/, ''),
  }
}

/** Only the message of a failed response is shown. Masking the whole body could break its JSON. */
const hideMessage = (text: string, hidden: (text: string) => string): string => {
  const { message } = errorIn(text)
  return typeof message === 'string' ? JSON.stringify({ message: hidden(message) }) : ''
}

const errorIn = (text: string): Readonly<Record<string, unknown>> => {
  try {
    return Object(JSON.parse(text)) as Record<string, unknown>
  } catch {
    return {}
  }
}
