import { facts, valueOf } from '@restate-preflight/core'
import { hasAbility } from '@restate-preflight/core/helpers'
import { acceptedProtocols } from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import { typeChangeText } from './breaking-changes.ts'
import type { RegisterSituation } from './register-situation.ts'
import type { Objection } from './ruling.ts'

const upgradeSdk = 'Use a version of the SDK that this version of Restate supports.'
const giveAccess =
  'Ask and register with what the endpoint requires: --extra-header, or --gcp-id-token for Cloud Run. If it verifies request identity, give it the public key of this cluster.'
const acceptToken =
  'Allow the service account of Restate to invoke the endpoint. If the endpoint expects another audience than its URL, ask and register with --gcp-audience.'
const giveCredentials =
  'Give the Restate nodes Google credentials that can create ID tokens. To impersonate a service account, they need the permission to create tokens for it.'
const openTunnel =
  'Check the name of the tunnel. Its client must be running, and must reach the endpoint at this address.'
const keepContract =
  'Undo this change, or give the service a new name. If it is intended, ask and register with --breaking.'
const keepType = 'Keep the type, or give the service a new name.'

/** The codes for which Restate got no usable response from the endpoint. */
const unreachable = new Map([
  ['META0003', 'Start the endpoint, and use an address at which the Restate nodes reach it.'],
  ['META0014', 'If the endpoint only supports HTTP/1.1, ask and register with --use-http1.1.'],
])

const stepsByCode = new Map([
  ['META0006', keepContract],
  ['META0012', upgradeSdk],
])

export const endpointUnreachable = ({ outcome, question }: RegisterSituation): readonly Objection[] => {
  if (outcome?.kind !== 'refused') return []
  const step = unreachable.get(outcome.code ?? '')
  if (step === undefined) return []
  const details = [`${outcome.code}: ${outcome.message}.`]
  if (outcome.message.includes('minting GCP ID token'))
    return [{ reason: 'Restate cannot get an ID token from Google', details, steps: [giveCredentials] }]
  if (/status code '40[13]/.test(outcome.message)) {
    const steps = [question.sendsIdToken === true ? acceptToken : giveAccess]
    return [{ reason: 'the endpoint denies Restate access', details, steps }]
  }
  const isTunnel = /^https:\/\/tunnel\.[\w.-]+\.restate\.cloud:/.test(question.address ?? '')
  return [{ reason: 'Restate cannot reach the endpoint', details, steps: [isTunnel ? openTunnel : step] }]
}

export const restateRefuses = (situation: RegisterSituation): readonly Objection[] => {
  const { outcome } = situation
  if (outcome?.kind !== 'refused') return expectedRefusals(situation)
  const { code, message } = outcome
  if (unreachable.has(code ?? '')) return []
  const culprit = message.startsWith('The request field') ? 'the address or the flags' : 'the endpoint'
  return [
    {
      reason: 'Restate refuses this deployment',
      details: [`${code ?? 'Its reason'}: ${message}.`],
      steps: [stepsByCode.get(code ?? '') ?? `Fix ${culprit}, and ask again.`],
    },
  ]
}

/** What Restate would refuse in a manifest that it has not seen. */
const expectedRefusals = (situation: RegisterSituation): readonly Objection[] => {
  const { outcome, manifest, services, removed, snapshot, question } = situation
  if (manifest === undefined || outcome?.kind === 'new') return []
  const { minProtocol, maxProtocol, refusals = [] } = manifest
  const mayBreak = question.force === true || question.breaking === true
  const version = valueOf(snapshot, facts.adminApi)?.version ?? ''
  const { oldest, newest } = acceptedProtocols(version)
  const protocols: Objection = {
    reason: `Restate ${version} supports none of the service protocols of this SDK (${minProtocol} to ${maxProtocol})`,
    steps: [upgradeSdk],
  }
  return [
    ...(maxProtocol < oldest || minProtocol > newest ? [protocols] : []),
    ...refusals.map((refusal) => ({
      reason: `Restate would refuse this manifest, because ${refusal}`,
      steps: ['Fix the code of the service, and ask again.'],
    })),
    ...(mayBreak || removed.size === 0 || hasAbility(version, 'handler-removal')
      ? []
      : [
          {
            reason: `Restate ${version} would refuse to remove ${shortList([...removed])}`,
            steps: [keepContract],
          },
        ]),
    ...services.flatMap(({ before, after }): readonly Objection[] => {
      if (mayBreak || before === undefined || after === undefined || before.kind === after.kind) return []
      const reason = typeChangeText(before, after, 'would change')
      return [
        {
          reason,
          details: ['Restate refuses this with META0006, unless you register with --breaking.'],
          steps: [keepType],
        },
      ]
    }),
  ]
}
