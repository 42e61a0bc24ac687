import { type FactDefinition, facts } from '@restate-preflight/core'
import type { Deployment, Service } from '@restate-preflight/core/model'
import {
  collectorOf,
  maskAddress,
  maskData,
  maskFlag,
  maskServices,
  maskTexts,
  plainJson,
  serviceFacts,
} from '@restate-preflight/core/host'

/**
 * The value of a fact as a run would give it to a check. Otherwise, a rule that reads a secret would pass its test, and fail in the gate.
 * @throws TypeError for a value of a custom fact that is not JSON, which a run refuses too.
 */
export const maskLikeRun = (fact: FactDefinition<unknown>, value: unknown): unknown => {
  const collector = collectorOf(fact)
  if (collector !== undefined) {
    plainJson(value)
    return maskData(value, { secrets: collector.secrets, plain: fact.plain })
  }
  if (fact.id === facts.services.id) return maskServices(value as readonly Service[])
  if (fact.id === facts.deployments.id) return (value as readonly Deployment[]).map(maskDeployment)
  return aboutCalls.has(fact.id) ? maskTexts(value) : value
}

const maskDeployment = ({ address, flags, ...others }: Deployment): Deployment => ({
  ...others,
  address: maskAddress(address),
  ...(flags && { flags: flags.map(maskFlag) }),
})

const aboutCalls: ReadonlySet<string> = new Set(
  Object.values(serviceFacts).flatMap(({ id }) => (id === facts.adminApi.id ? [] : id)),
)
