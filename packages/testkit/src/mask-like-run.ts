import { type FactDefinition, facts } from '@restate-preflight/core'
import { type Deployment, type Service, settingKinds } from '@restate-preflight/core/model'
import {
  collectorOf,
  describeUnlistedSetting,
  findDeclaredSetting,
  maskAddress,
  maskData,
  maskFlag,
  maskServices,
  maskSetting,
  maskTexts,
  plainJson,
  serviceFacts,
} from '@restate-preflight/core/host'

/**
 * The value of a fact as a run would give it to a check. Otherwise, a rule that reads a secret would pass its test, and fail in the gate.
 * @throws TypeError for a value of a custom fact that is not JSON, which a run refuses too, and for settings that a run never has.
 */
export const maskLikeRun = (fact: FactDefinition<unknown>, value: unknown): unknown => {
  const collector = collectorOf(fact)
  if (collector !== undefined) {
    plainJson(value)
    return maskData(value, { secrets: collector.secrets, plain: fact.plain })
  }
  const setting = findDeclaredSetting(fact.id)
  if (setting !== undefined) {
    if (value === null) return null
    if (typeof value === 'string') return maskSetting(setting.name, value)
    throw new TypeError(`the value of the setting ${setting.name} must be a text or null, as in a run`)
  }
  const unlisted =
    fact.id === facts.settings.id && Object.keys(value as object).find((name) => !(name in settingKinds))
  if (typeof unlisted === 'string') throw new TypeError(describeUnlistedSetting(unlisted))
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
