import type { V1ValidatingWebhookConfiguration } from '@kubernetes/client-node'
import { PreflightError } from '@restate-preflight/core'
import { getObject } from './get-object.ts'
import type { Guard } from './guard.ts'

/** How long a path counts after it was last seen in the configuration. */
const confirmedMs = 60_000

/** Calls with unknown paths share one read in this time. */
const pauseMs = 1_000

const readTimeoutMs = 3_000

/**
 * Returns a function that makes sure that a call comes from the API server. The API server shows no credentials unless its own flags say so.
 * But the path of the webhook can be a secret, because pods may not read its configuration. The function throws PreflightError RP1275, or
 * RP2501 to RP2504.
 */
export const callerCheck = ({
  api,
  settings: { webhook },
  clock,
}: Pick<Guard, 'api' | 'settings' | 'clock'>): ((path: string) => Promise<void>) => {
  if (webhook === undefined) return async () => {}
  let paths: ReadonlySet<string | undefined> = new Set()
  let readAtMs = -Infinity
  let turn: Promise<unknown> = Promise.resolve()
  let next: Promise<void> | undefined

  const read = async (): Promise<void> => {
    // A call that arrives from now on may have a newer path than this read returns.
    next = undefined
    const configuration = await getObject<V1ValidatingWebhookConfiguration>(api, {
      apiVersion: 'admissionregistration.k8s.io/v1',
      resource: 'validatingwebhookconfigurations',
      name: webhook,
      signal: AbortSignal.timeout(readTimeoutMs),
    })
    paths = new Set(
      configuration?.webhooks?.map(
        ({ clientConfig: { service, url = '' } }) => service?.path ?? URL.parse(url)?.pathname,
      ),
    )
    readAtMs = clock.now()
  }
  const readInTurn = (): Promise<void> => {
    const reading = turn.then(read)
    const pause = () => clock.sleep(pauseMs, new AbortController().signal)
    turn = reading.then(pause, pause)
    return reading
  }

  return async (path) => {
    if (paths.has(path) && clock.now() - readAtMs < confirmedMs) return
    await (next ??= readInTurn()).catch((error: unknown) => {
      if (!paths.has(path)) throw error
    })
    if (!paths.has(path))
      throw new PreflightError(
        'RP1275',
        `the guard was called at a path that the ValidatingWebhookConfiguration ${webhook} does not have`,
      )
  }
}
