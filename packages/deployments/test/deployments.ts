import { facts } from '@restate-preflight/core'
import {
  dayMs,
  deploymentFacts,
  type HandlerContract,
  type Manifest,
  type RegistrationOutcome,
  type ServiceContract,
} from '@restate-preflight/core/host'
import type { OpenCalls } from '@restate-preflight/core/model'
import { type ClusterBuilder, clusterBuilder, invocations, outcomes } from '@restate-preflight/testkit'

export const handlerOf = (name: string, fields: Partial<HandlerContract> = {}): HandlerContract => ({
  name,
  kind: 'exclusive',
  isPublic: true,
  times: {},
  retries: {},
  inputType: 'application/json',
  outputType: 'application/json',
  input: null,
  output: null,
  ...fields,
})

/** By default, the public object `Cart` with the handlers `add` and `expire`. */
export const cart = (fields: Partial<ServiceContract> = {}): ServiceContract => ({
  name: 'Cart',
  kind: 'virtual-object',
  isPublic: true,
  times: { 'idempotency-retention': dayMs },
  retries: { maxAttempts: 70, onMaxAttempts: 'pause' },
  handlers: [handlerOf('add'), handlerOf('expire')],
  ...fields,
})

export const manifestOf = (...services: readonly ServiceContract[]): Manifest => ({
  minProtocol: 5,
  maxProtocol: 7,
  sdk: null,
  services,
  size: { bytes: 1_000, compressedBytes: 500 },
})

/** A cluster in which these services are the latest, on `dp_1`. */
export const registering = (
  outcome: RegistrationOutcome,
  {
    latest = [cart()],
    open = [],
  }: { readonly latest?: readonly ServiceContract[]; readonly open?: readonly OpenCalls[] } = {},
): ClusterBuilder =>
  clusterBuilder()
    .set(facts.adminApi, { address: 'http://restate:9070', version: '1.8.1' })
    .set(facts.subscriptions, [])
    .set(facts.outcomes, outcomes())
    .set(facts.invocations, invocations(open))
    .set(deploymentFacts.registration, {
      outcome,
      latest: latest.map((one) => ({ ...one, deployment: 'dp_1' })),
    })
