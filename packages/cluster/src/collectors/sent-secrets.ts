import { isSecretName } from '@restate-preflight/core/host'

/**
 * The secrets in a header: its value, and each part that a response could repeat. For `Bearer TOKEN` the token, for the Authorization
 * of AWS the access key and the signature, for `Basic …` the password.
 */
export const secretsInHeader = (value: string): readonly string[] => [
  ...new Set(
    [value, ...value.split(/[\s,;]+/).flatMap(partsOf), ...basic(value)].flatMap(spellings).filter(isLong),
  ),
]

/** The secrets in a URL: values of parameters that are named like credentials, for example in a presigned URL. */
export const secretsInUrl = (url: URL): readonly string[] =>
  [...url.searchParams].flatMap(([name, value]) =>
    isSecretParameter(name) ? partsOf(value).flatMap(spellings).filter(isLong) : [],
  )

/** In a query, `key` and `code` are credentials too. */
const isSecretParameter = (name: string): boolean => /^(?:code|key)$/i.test(name) || isSecretName(name)

/**
 * `Credential=KEY/DATE/REGION` contains an access key before the first slash. It is not secret on its own, but should not be shown.
 */
const partsOf = (part: string): readonly string[] => {
  const value = part.slice(part.indexOf('=') + 1).replaceAll('"', '')
  const [key = ''] = value.split('/')
  return /^\w+\/\d{8}\//.test(value) ? [part, value, key] : [part, value]
}

const basic = (value: string): readonly string[] => {
  const [, coded] = /^basic\s+(\S+)$/i.exec(value) ?? []
  if (coded === undefined) return []
  const text = Buffer.from(coded, 'base64').toString('utf8')
  const password = text.slice(text.indexOf(':') + 1)
  // Without a password, the user name is a token.
  return [text, password === '' ? text.slice(0, -1) : password]
}

/** A response may repeat a URL in escaped form. */
const spellings = (text: string): readonly string[] => [text, encodeURIComponent(text)]

/** Shorter texts can occur by chance. */
const isLong = (text: string): boolean => text.length >= 6
