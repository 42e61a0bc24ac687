import type pg from 'pg'
import type { PostgresParameters } from './url.ts'

/** The requests of a server that `pg` answers, with the names of their methods in libpq. */
const methodsByRequest = {
  authenticationCleartextPassword: 'password',
  authenticationMD5Password: 'md5',
  authenticationSASL: 'scram-sha-256',
} as const

/**
 * Connects, but sends no password in a way that `require_auth` or `channel_binding` forbids. `pg` ignores the first, and takes the second
 * for a wish.
 * @throws Error if the connection or the login fails.
 */
export const connectAsRequired = async (client: pg.Client, parameters: PostgresParameters): Promise<void> => {
  let hasAsked = false
  for (const [request, method] of Object.entries(methodsByRequest))
    client.connection.prependListener(
      request,
      ({ mechanisms = [] }: { readonly mechanisms?: readonly string[] }) => {
        hasAsked = true
        const isBound = client.ssl !== false && mechanisms.includes('SCRAM-SHA-256-PLUS')
        const objection = findObjection(method, isBound, parameters)
        if (objection !== null) client.connection.stream.destroy(objection)
      },
    )
  await client.connect()
  const objection = hasAsked ? null : findObjection('none', false, parameters)
  if (objection !== null) throw objection
}

const findObjection = (method: string, isBound: boolean, parameters: PostgresParameters): Error | null => {
  if (parameters['channel_binding'] === 'require' && !isBound)
    return new Error('the server did not use channel binding')
  const listed = parameters['require_auth']?.split(',')
  if (listed === undefined) return null
  const isAllowed = listed.every((one) => one.startsWith('!'))
    ? !listed.includes(`!${method}`)
    : listed.includes(method)
  return isAllowed
    ? null
    : new Error(`require_auth forbids the method "${method}", which the server has chosen`)
}
