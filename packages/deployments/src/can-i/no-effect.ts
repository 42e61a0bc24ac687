import { type ActionText, facts, valueOf } from '@restate-preflight/core'
import { hasAbility, minorOf, operatorResourceOf, stepToReplaceCode } from '@restate-preflight/core/helpers'
import { firstWith, type IgnoredOption } from '@restate-preflight/core/host'
import { shortList } from '@restate-preflight/engine/parts'
import type { RegisterSituation } from './register-situation.ts'
import type { Objection } from './ruling.ts'

export const rollbackHasNoEffect = ({ known, question }: RegisterSituation): readonly Objection[] => {
  if (known === undefined || known.superseded.length === 0) return []
  const address = question.address ?? ''
  const stays = known.superseded.map(({ name, deployment }) => `${name} stays on ${deployment}`)
  return [
    {
      reason: `this address is already registered as ${known.id}, and registering it again would not make it the latest`,
      details: [`Restate would report success, but ${shortList(stays)}.`],
      consequence: `no-effect:${known.id}`,
      steps:
        operatorResourceOf({ address }) === undefined
          ? [
              'To release this code again, for example after a rollback, ask and register with --force, or give it a new address.',
              'To undo a bad release, also ask with --accept rollback, which overrides your custom checks.',
            ]
          : [stepToReplaceCode({ address, hasWorked: true })],
    },
  ]
}

/** Without `--force`, Restate reports success for a known address, and stores nothing. */
export const changeIgnored = (situation: RegisterSituation): readonly Objection[] => {
  const { known, question, snapshot } = situation
  if (known === undefined || question.force === true) return []
  const { id, ignored, signsOfOtherCode, superseded } = known
  const reason = (what: string) =>
    `this address is already registered as ${id}, so Restate would ignore ${what}`
  const consequence = `no-effect:${id}` as const
  const adminUrl = valueOf(snapshot, facts.adminApi)?.address ?? ''
  const ofOptions: Objection = {
    reason: reason(shortList(ignored.map(optionText))),
    details: ['It would report success, and keep the registered options.'],
    consequence,
    steps: updateSteps(ignored, curlTarget(adminUrl, `/deployments/${id}`)),
  }
  const ofCode: Objection = {
    reason: reason('its new code'),
    details: [`Restate would report success, but not notice that ${shortList(signsOfOtherCode)}.`],
    consequence,
    steps: [
      'Register the new code at a new address. To overwrite the deployment instead, ask and register with --force.',
    ],
  }
  return [
    ...(ignored.length > 0 ? [ofOptions] : []),
    ...(signsOfOtherCode.length > 0 && superseded.length === 0 ? [ofCode] : []),
  ]
}

/** Restate 1.6 accepts the request, and drops the field. */
export const idTokenIgnored = ({ question, snapshot }: RegisterSituation): readonly Objection[] => {
  const version = valueOf(snapshot, facts.adminApi)?.version
  if (question.sendsIdToken !== true || version === undefined || hasAbility(version, 'id-tokens')) return []
  return [
    {
      reason: `Restate ${version} ignores the --gcp flags, and would send no ID token`,
      steps: [
        `Upgrade Restate to ${minorOf(firstWith('id-tokens'))} or later, or register without these flags.`,
      ],
    },
  ]
}

const optionText = ({ kind, name }: IgnoredOption): string =>
  ({
    header: `the new value of the header ${name ?? ''}`,
    url: 'the new scheme or query of the URL',
    http1: '--use-http1.1',
    role: 'the new role',
    'id-token': 'the new --gcp flags',
    metadata: `the new value of the metadata ${name ?? ''}`,
  })[kind]

const curlTarget = (adminUrl: string, path: string): readonly string[] =>
  adminUrl.startsWith('unix:')
    ? ['--unix-socket', adminUrl.slice('unix:'.length), `http://localhost${path}`]
    : [adminUrl + path]

/** The request that changes how Restate connects, and keeps the services. Values can be secrets, so they are placeholders. */
const updateSteps = (ignored: readonly IgnoredOption[], target: readonly string[]): readonly ActionText[] => {
  const has = (...kinds: readonly IgnoredOption['kind'][]) => ignored.some(({ kind }) => kinds.includes(kind))
  if (has('id-token', 'metadata'))
    return [
      'Register the endpoint at a new address. To overwrite the deployment instead, ask and register with --force.',
    ]
  const headers = ignored.flatMap(({ name }) => (name === null ? [] : [[name, '<VALUE>'] as const]))
  const body = {
    ...(has('url') && { uri: '<URL>' }),
    ...(has('http1') && { use_http_11: true }),
    ...(has('role') && { assume_role_arn: '<ARN>' }),
    ...(has('header') && { additional_headers: Object.fromEntries(headers) }),
  }
  const replaces = has('header') ? ' This replaces all its headers, so add those that it must keep.' : ''
  return [
    {
      text: `Update the deployment instead.${replaces} If the Admin API requires a token, add it:`,
      command: {
        program: 'curl',
        args: ['--fail-with-body', '-X', 'PATCH', ...target, '--json', JSON.stringify(body)],
      },
    },
  ]
}
