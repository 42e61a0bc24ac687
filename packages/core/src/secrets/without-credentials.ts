import { isSecretName } from './names.ts'
import { mask } from './span.ts'

/**
 * An address or URL of the user as it may be shown: without the user and the password, also if the password is a parameter. The address
 * may be malformed, so all that could belong to them is hidden.
 */
export const withoutCredentials = (address: string): string => {
  const parameter = address.matchAll(/(?<![\w.-])([\w.-]+)\s*=/g).find(([, name = '']) => isSecretName(name))
  const shown = parameter === undefined ? address : address.slice(0, parameter.index) + parameter[0] + mask
  return shown.replace(/^([a-z][a-z0-9+.-]*:\/\/)?.*@/is, `$1${mask}@`)
}

/**
 * Whether a URL seems to have a password with `/`, `?`, `#` or `\`. `http://user:12/rest@host` is a valid URL of the host `user`, so its
 * password would be shown, and sent to that host. `/@scope`, `name@v2` and `?to=me@host` are not taken for the end of a password.
 */
export const hasUnencodedPassword = (url: string): boolean => {
  const [, authority = '', rest = ''] =
    /^[^/]*\/\/([^/?#\\]*)(.*)$/s.exec(url.replace(/\?[\w-]+=.*/s, '')) ?? []
  if (!/^[^[]*:/.test(authority)) return false
  // After a complete login, only a host with a domain or a port shows that the password goes on.
  const host = authority.includes('@') ? /[^/]@[\w-]+[.:]/ : /[^/]@/
  return host.test(rest.replaceAll(/@v?\d+(?:\.\d+){0,2}(?=\/|$)/g, ''))
}

/** What is wrong with a URL for which `hasUnencodedPassword` is true. */
export const unencodedPasswordText =
  'its password seems to contain "/", "?" or "#". Write these as %2F, %3F and %23, and "@" in a path as %40'
