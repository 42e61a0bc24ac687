import { facts, valueOf } from '@restate-preflight/core'
import { acceptedProtocols } from '@restate-preflight/core/host'
import { typeChangeText } from './breaking-changes.ts'
import type { RegisterSituation } from './register-situation.ts'
import type { Objection } from './ruling.ts'

const upgradeSdk = 'Use a version of the SDK that this version of Restate supports.'
const keepType = 'Keep the type, or give the service a new name.'

/** The codes for which Restate got no usable response from the endpoint. */
const unreachable = new Map([
  ['META0003', 'Start the endpoint, and use an address at which the Restate nodes reach it.'],
  ['META0014', 'If the endpoint only supports HTTP/1.1, ask and register with --use-http1.1.'],
])

const stepsByCode = new Map([
  ['META0006', keepType],
  ['META0012', upgradeSdk],
])

export const endpointUnreachable = ({ outcome }: RegisterSituation): readonly Objection[] => {
  if (outcome?.kind !== 'refused') return []
  const step = unreachable.get(outcome.code ?? '')
  if (step === undefined) return []
  return [
    {
      reason: 'Restate cannot reach the endpoint',
      details: [`${outcome.code}: ${outcome.message}.`],
      steps: [step],
    },
  ]
}

export const restateRefuses = (situation: RegisterSituation): readonly Objection[] => {
  const { outcome } = situation
  if (outcome?.kind !== 'refused') return expectedRefusals(situation)
  const { code, message } = outcome
  if (unreachable.has(code ?? '')) return []
  return [
    {
      reason: 'Restate refuses this deployment',
      details: [`${code ?? 'Its reason'}: ${message}.`],
      steps: [stepsByCode.get(code ?? '') ?? 'Fix the endpoint, and ask again.'],
    },
  ]
}

/** What Restate would refuse in a manifest that it has not seen. */
const expectedRefusals = ({ outcome, services, snapshot }: RegisterSituation): readonly Objection[] => {
  if (outcome === undefined || outcome.kind === 'new' || outcome.kind === 'refused') return []
  if ('unread' in outcome.manifest) return []
  const { minProtocol, maxProtocol } = outcome.manifest
  const version = valueOf(snapshot, facts.adminApi)?.version ?? ''
  const { oldest, newest } = acceptedProtocols(version)
  const protocols: Objection = {
    reason: `Restate ${version} supports none of the service protocols of this SDK (${minProtocol} to ${maxProtocol})`,
    steps: [upgradeSdk],
  }
  return [
    ...(maxProtocol < oldest || minProtocol > newest ? [protocols] : []),
    ...services.flatMap(({ name, before, after }): readonly Objection[] => {
      if (after === undefined) return []
      if (/^(?:restate|openapi$)/i.test(name))
        return [{ reason: `Restate reserves the name ${name}`, steps: ['Give the service another name.'] }]
      if (before === undefined || before.kind === after.kind) return []
      const reason = typeChangeText(before, after, 'would change')
      return [
        { reason, details: ['Restate refuses this with META0006, unless it is forced.'], steps: [keepType] },
      ]
    }),
  ]
}
