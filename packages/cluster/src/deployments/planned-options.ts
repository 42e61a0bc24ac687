import { optionsOf } from '../admin/registry.ts'
import type { Candidate } from './candidate.ts'
import { audienceOf } from './known-address.ts'

/** The options of a candidate without secrets, as `facts.deployments` shows them once it is registered. */
export const predictOptions = (candidate: Candidate): ReturnType<typeof optionsOf> => {
  const { address, headers = {}, metadata = {}, useHttp1 = false, assumeRoleArn = null, idToken } = candidate
  const account = idToken?.serviceAccount
  const token = {
    audience: audienceOf(candidate),
    ...(account !== undefined && { impersonate_service_account: account }),
  }
  return optionsOf({
    uri: address,
    http_version: useHttp1 ? 'HTTP/1.1' : 'HTTP/2.0',
    assume_role_arn: assumeRoleArn,
    additional_headers: headers,
    metadata,
    auth: idToken === undefined ? null : { GoogleIdToken: token },
  })
}
