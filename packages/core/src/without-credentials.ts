/** An address or URL as it may be shown: without the user and the password, also if the password is a parameter. */
export const withoutCredentials = (address: string): string =>
  address.replace(/(password\s*=).*/is, '$1***').replace(/^([a-z][a-z0-9+.-]*:\/\/)?.*@/is, '$1***@')
