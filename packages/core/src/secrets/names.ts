/**
 * The one list of names that announce a secret, in a text, in data, in a URL or in the configuration.
 * @packageDocumentation
 */

/** What a name says about its value. */
export type NameKind =
  /** A person may have chosen it, so it can be an ordinary word, a number or several words: `DB_PASS`. */
  | 'password'
  /** A program has generated it: `accessToken`. */
  | 'token'
  /** A header with several parts: `Cookie`. */
  | 'header'
  /** Several secrets, or their number: `apiKeys`. */
  | 'plural'
  /** A secret, or the name of a method: `auth`. */
  | 'method'
  /** Only the value shows whether it is a secret: `API_KEY_MAPS`, but not `secrets-backend`. */
  | 'possible'

/** The last word of a name says what its value is. Returns null for an ordinary name, such as `max_tokens`. */
export const classifyName = (name: string): NameKind | null => {
  const end = name.slice(-maxNameLength)
  if (!hasStem.test(end)) return null
  const words = splitName(end)
  while (words.length > 1 && formOfValue.test(words.at(-1) ?? '')) words.pop()
  const phrase = words.join(' ')
  if (ordinary.test(phrase)) return null
  const kind = findKind(phrase) ?? (isPlural(phrase.replace(formOfCollection, '')) ? 'plural' : undefined)
  if (kind !== undefined) return kind
  return anywhere.test(phrase) || keyOfSomeService.test(end) ? 'possible' : null
}

/** Whether the name alone shows that its value is a secret. */
export const isSecretName = (name: string): boolean => (classifyName(name) ?? 'possible') !== 'possible'

/** Each name of the list contains one of these, so a search for them skips most of a text. */
export const stems =
  'pass|pwd|pin|otp|secret|token|jwt|bearer|cred|sig|dsn|jaas|key|sess|connection|sasl|cookie|auth'

const hasStem = new RegExp(stems, 'i')

/** Real names are short. */
const maxNameLength = 100

const keyUses =
  'api|access|private|secret|identity|signing|encryption|shared|account|master|client|ssl|tls|ssh|hmac|auth|session|license|subscription|routing|(?:key|trust)store'

/** Patterns for the last words. A long word may end another one, as in `PGPASSWORD`. A short one may not, as in `bypass`. */
const lastWords: readonly (readonly [NameKind, string])[] = [
  [
    'password',
    String.raw`pass ?(?:word|phrase|code)|passwd|pwd|\b(?:db|user|admin|root|key|store)?pass|\bpin`,
  ],
  ['token', String.raw`secret|token|bearer|credential|\bcred|\bjwt|\bt?otp|signature|\bsig`],
  ['token', String.raw`(?:${keyUses}) ?key|sess(?:ion)? ?id|\bdsn|connection ?string`],
  ['token', String.raw`jaas(?: config)?|oauthbearer config|sasl ?(?:user|name|user ?name)`],
  ['header', 'cookie|authorization'],
  ['method', String.raw`\bauth|authentication|(?:key|trust) ?store`],
]

const endings = lastWords.map(([kind, words]) => [kind, new RegExp(`(?:${words})$`)] as const)
const anywhere = new RegExp(`(?:${lastWords.map(([, words]) => words).join('|')})s? `)

const findKind = (phrase: string): NameKind | undefined =>
  endings.find(([, ending]) => ending.test(phrase))?.[0]

const isPlural = (phrase: string): boolean =>
  phrase.endsWith('s') && findKind(phrase.slice(0, -1)) !== undefined && !ordinary.test(phrase)

/** What follows the plural in `apiKeysByTenant` and `credentialsMap`. */
const formOfCollection = / (?:by .+|map|list)$/

/** A last word that only says in which form or version the secret is given: `password_hash`, `SECRET_KEY_BASE`, `token2`. */
const formOfValue =
  /^(?:\d+|[bv]|values?|hash|digest|base|hex|pem|json|raw|bytes|data|text|plain(?:text)?|str|encoded|encrypted|header|confirm(?:ation)?|provided|old|new|prod(?:uction)?)$/

/** Counts of the tokens of a language model, keys of data, and what describes or locates a secret. */
const ordinary =
  /\b(?:max|min|num|total|input|output|prompt|completion|cached|reasoning) tokens$|\b(?:idempotency|partition|public|primary) key$|(?<!sess|session|secret) id$|(?<!sasl|sasl user) name$| (?:arn|ur[il]|path|file|ref|type|version|at|error|exception)$/

/** `STRIPE_KEY` and `x-functions-key`. Other names that end with `key` mostly identify data. */
const keyOfSomeService = /^[A-Z\d_]+_KEY$|^[Xx]-[\w-]*[Kk]ey$/

const splitName = (name: string): string[] =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase())
