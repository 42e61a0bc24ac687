import { withoutCredentials } from '@restate-preflight/core/host'

/** Queries shorten errors to this length or more. */
const maxLength = 300

/**
 * An error text of the server as it may be shown: its first line, with at most 300 characters. URLs lose their credentials and their query.
 * Every text that the Admin API returns about an error passes through here.
 */
export const errorText = (text: string): string => {
  const line = text.trim().slice(0, 2_000).replace(/\n.*/s, '')
  // A URL that was cut before its `@` looks like a host with a port.
  const whole = text.length < maxLength ? line : line.replace(/(?<=:\/\/)[^\s/@]*:\d*$/, '***')
  return whole.replaceAll(url, withoutSecrets).slice(0, maxLength)
}

/** Without the punctuation that follows it in a sentence. */
const url = /\b[a-z][a-z0-9+.-]{0,30}:\/\/\S*[^\s'")\]>,.:;]/gi

/** A password can contain `?`. What is left of it then stands in the place of the port. */
const withoutSecrets = (address: string): string =>
  withoutCredentials(address.replace(/[?#].*/, '')).replace(
    /^(.*?:\/\/)[^/:@[]*:(?!\d*(?:[/;,]|$))[^@]*$/,
    '$1***',
  )
