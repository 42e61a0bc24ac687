import * as Flags from '@oclif/core/flags'
import { repeatable } from './flags.ts'

const helpGroup = 'DEPLOYMENT'

/** The flags of `can-i register`. Those for the endpoint have the same names as in `restate deployments register`. */
export const registerFlags = {
  manifest: Flags.string({
    description: 'a running copy of the new code, or its saved response to GET /discover',
    helpValue: 'URL|FILE',
    helpGroup,
  }),
  accept: Flags.string({
    ...repeatable,
    description:
      'accept a consequence that the answer names, for example public:Cart, short-calls or check:ID',
    helpValue: 'NAME',
    helpGroup,
  }),
  'used-within': Flags.string({
    description: 'protect the callers that have called within this time (default: 1d)',
    helpValue: 'TIME',
    helpGroup,
  }),
  'replay-on': Flags.string({
    description:
      'replay the calls that are pinned to the address on this copy of the new code; code outside of steps does run',
    helpValue: 'URL',
    helpGroup,
  }),
  'risk-executing-steps': Flags.boolean({
    description: 'also replay on an SDK that is not tested, which may execute steps',
    dependsOn: ['replay-on'],
    helpGroup,
  }),
  'extra-header': Flags.string({
    ...repeatable,
    description: 'a header that Restate sends to the endpoint; may be repeated',
    helpValue: 'NAME=VALUE',
    helpGroup,
  }),
  'use-http1.1': Flags.boolean({
    description: 'the endpoint only supports HTTP/1.1',
    helpGroup,
  }),
  'assume-role-arn': Flags.string({
    description: 'the role with which Restate calls the Lambda function',
    helpValue: 'ARN',
    helpGroup,
  }),
  'gcp-id-token': Flags.boolean({
    description: 'Restate sends a Google ID token, for example to Cloud Run',
    helpGroup,
  }),
  'gcp-audience': Flags.string({
    description: 'the audience of the ID token (default: the origin of the URL)',
    helpValue: 'AUDIENCE',
    helpGroup,
  }),
  'gcp-impersonate-service-account': Flags.string({
    description: 'the service account that the ID token is for',
    helpValue: 'EMAIL',
    helpGroup,
  }),
  'tunnel-name': Flags.string({
    description: 'the tunnel through which Restate Cloud reaches the URL',
    helpValue: 'NAME',
    helpGroup,
  }),
  metadata: Flags.string({
    ...repeatable,
    description: 'metadata of the deployment; may be repeated',
    helpValue: 'NAME=VALUE',
    helpGroup,
  }),
  breaking: Flags.boolean({
    description: 'the registration may change the type of a service',
    helpGroup,
  }),
  force: Flags.boolean({
    description: 'the registration will overwrite a deployment at the same address',
    allowNo: true,
    helpGroup,
  }),
}

export interface DeploymentFlags {
  readonly manifest?: string | undefined
  readonly accept?: readonly string[] | undefined
  readonly 'used-within'?: string | undefined
  readonly 'replay-on'?: string | undefined
  readonly 'risk-executing-steps'?: boolean | undefined
  readonly 'extra-header'?: readonly string[] | undefined
  readonly 'use-http1.1'?: boolean | undefined
  readonly 'assume-role-arn'?: string | undefined
  readonly 'gcp-id-token'?: boolean | undefined
  readonly 'gcp-audience'?: string | undefined
  readonly 'gcp-impersonate-service-account'?: string | undefined
  readonly 'tunnel-name'?: string | undefined
  readonly metadata?: readonly string[] | undefined
  readonly breaking?: boolean | undefined
  readonly force?: boolean | undefined
  readonly unused?: boolean | undefined
}
