import type { IgnoredOption } from '@restate-preflight/core/host'
import type { RawConnection } from '../admin/registry.ts'
import type { Candidate } from './candidate.ts'

/** The options of a candidate that differ from those of the deployment at its address. Only their names are returned. */
export const ignoredOptions = (candidate: Candidate, registered: RawConnection): readonly IgnoredOption[] => {
  const { address, headers = {}, metadata = {}, useHttp1, assumeRoleArn, idToken } = candidate
  const [url, oldUrl] = [URL.parse(address), URL.parse(registered.uri ?? address)]
  const oldToken = registered.auth?.GoogleIdToken
  const differing = (kind: 'header' | 'metadata', own: typeof headers, old: typeof headers = {}) =>
    Object.keys(own).flatMap((name) => (own[name] === old[name] ? [] : { kind, name }))
  const others: readonly (readonly [IgnoredOption['kind'], boolean])[] = [
    ['url', url?.protocol !== oldUrl?.protocol || url?.search !== oldUrl?.search],
    ['http1', useHttp1 === true && registered.http_version !== 'HTTP/1.1'],
    ['role', assumeRoleArn !== undefined && assumeRoleArn !== registered.assume_role_arn],
    [
      'id-token',
      idToken !== undefined &&
        (audienceOf(candidate) !== oldToken?.audience ||
          idToken.serviceAccount !== oldToken?.impersonate_service_account),
    ],
  ]
  return [
    ...differing('header', headers, registered.additional_headers),
    ...others.flatMap(([kind, differs]) => (differs ? { kind, name: null } : [])),
    ...differing('metadata', metadata, registered.metadata),
  ]
}

/**
 * The same endpoint, with a URL that Restate does not know. It compares URLs as they are written, so a dry run for this one makes it
 * contact the endpoint, with its request identity and tokens. Null for an ARN.
 */
export const respelled = (candidate: Candidate): Candidate | null => {
  const [, scheme = '', host = '', port, path = '', query = ''] =
    /^(https?:\/\/)([^/?#]*?)(?::(\d+))?(\/[^?#]*)?([?#].*)?$/is.exec(candidate.address) ?? []
  if (scheme === '') return null
  const usualPort = /^https/i.test(scheme) ? '443' : '80'
  // A final slash does not change the request at all. Without a path, only the port can be written in another way.
  const [otherPort, otherPath] =
    path.length > 1
      ? [port, path.endsWith('/') ? path.slice(0, -1) : `${path}/`]
      : [port === undefined ? usualPort : port === usualPort ? undefined : `0${port}`, path]
  return {
    ...candidate,
    address: `${scheme}${host}${otherPort === undefined ? '' : `:${otherPort}`}${otherPath}${query}`,
    idToken: candidate.idToken && { ...candidate.idToken, audience: audienceOf(candidate) },
    isBreaking: true,
  }
}

/** The audience of the ID token, as Restate registers it. */
export const audienceOf = ({ idToken, shown }: Candidate): string =>
  idToken?.audience ?? shown.replace(/(?<=:\/\/[^/]*)\/.*/s, '')
