import * as Flags from '@oclif/core/flags'

const connection = 'CONNECTION'
const checks = 'CHECK'
const output = 'OUTPUT'
/** The group of flags that few users need. The help shows it last. */
export const advanced = 'ADVANCED'

/** A flag that takes one value each time. By default, oclif also takes all arguments after it. */
export const repeatable = { multiple: true, multipleNonGreedy: true } as const

/** Flags that select the configuration and the cluster. */
export const configFlags = {
  config: Flags.string({ description: 'configuration file (default: the nearest one)', helpValue: 'FILE' }),
  cluster: Flags.string({ description: 'name of a configured cluster', helpValue: 'NAME' }),
}

/**
 * The flag for all clusters in the configuration, with the flags that it cannot be combined with. With `exclusive`, the help would show
 * that these exclude each other.
 */
export const allFlag = (others: readonly string[]) =>
  Flags.boolean({
    description: 'all clusters in the configuration, worst first',
    relationships: [
      {
        type: 'none',
        flags: [
          'cluster',
          'address',
          'namespace',
          'kube-context',
          'admin-url',
          'environment',
          'single-address',
          ...others,
        ],
      },
    ],
  })

/** Flags for the connection to the nodes. Names and defaults are the same as in restatectl. */
export const connectionFlags = {
  address: Flags.string({
    char: 's',
    ...repeatable,
    description: 'address of any node, such as n1:5122; separate several by commas or repeat the flag',
    helpValue: 'ADDRESS',
    helpGroup: connection,
  }),
  namespace: Flags.string({
    char: 'n',
    description: 'Kubernetes namespace in which to find the pods of Restate',
    helpValue: 'NAME',
    helpGroup: connection,
  }),
  'kube-context': Flags.string({
    // The name in kubectl.
    aliases: ['context'],
    description: 'context of the kubeconfig (default: the current one)',
    helpValue: 'NAME',
    helpGroup: advanced,
  }),
  'admin-url': Flags.string({
    description: 'URL of the Admin API (default: found from the nodes); alone, only services are examined',
    helpValue: 'URL',
    helpGroup: connection,
  }),
  'admin-token-file': Flags.string({
    description: 'file with the bearer token for --admin-url (default: the token in RESTATE_AUTH_TOKEN)',
    helpValue: 'FILE',
    helpGroup: connection,
  }),
  environment: Flags.string({
    description: "environment of Restate's CLI whose Admin API and token to use",
    helpValue: 'NAME',
    helpGroup: advanced,
  }),
  proxy: Flags.string({
    description: 'forward proxy for the admin URL; env follows HTTPS_PROXY, HTTP_PROXY and NO_PROXY',
    helpValue: 'URL|env',
    helpGroup: advanced,
  }),
  'single-address': Flags.boolean({
    char: 'S',
    description: 'use only the given addresses; do not discover other nodes',
    helpGroup: advanced,
  }),
  'tls-ca': Flags.string({
    description: 'PEM file with the trusted CA certificates',
    helpValue: 'FILE',
    helpGroup: advanced,
  }),
  'tls-cert': Flags.string({
    description: 'PEM file with the client certificate',
    helpValue: 'FILE',
    helpGroup: advanced,
  }),
  'tls-key': Flags.string({
    description: 'PEM file with the private key of the client certificate',
    helpValue: 'FILE',
    helpGroup: advanced,
  }),
  'connect-timeout': Flags.string({
    description: 'connection timeout (default: 3s)',
    helpValue: 'TIME',
    helpGroup: advanced,
  }),
  'rpc-timeout': Flags.string({
    description: 'timeout for each RPC (default: 13s)',
    helpValue: 'TIME',
    helpGroup: advanced,
  }),
  timeout: Flags.string({
    description: 'timeout for the whole run (default: 2m)',
    helpValue: 'TIME',
    helpGroup: connection,
  }),
  concurrency: Flags.string({
    description: 'maximum number of concurrent RPCs',
    helpValue: 'N',
    helpGroup: advanced,
  }),
}

/** Flags that select checks and the rules of the gate. */
export const judgementFlags = {
  select: Flags.string({
    ...repeatable,
    description: 'run only these checks: ID, glob, plugin or tag:NAME',
    helpValue: 'CHECKS',
    helpGroup: checks,
  }),
  skip: Flags.string({
    ...repeatable,
    description: 'skip these checks',
    helpValue: 'CHECKS',
    helpGroup: checks,
  }),
  'fail-on': Flags.string({
    description: 'lowest severity that fails the gate: low, medium, high (default), critical or never',
    helpValue: 'SEVERITY',
    helpGroup: checks,
  }),
  'fail-on-unknown': Flags.string({
    description: 'unknown checks that make the result inconclusive: required (default), any or never',
    helpValue: 'WHICH',
    helpGroup: advanced,
  }),
  confirm: Flags.string({
    description: 'what to re-check before findings count: findings (default), all or off',
    helpValue: 'MODE',
    helpGroup: advanced,
  }),
  settle: Flags.string({
    description: 'how long to wait for a changing cluster to settle; 0 checks it immediately (default: 30s)',
    helpValue: 'TIME',
    helpGroup: advanced,
  }),
}

/** Flags that describe a release. */
export const releaseFlags = {
  service: Flags.string({
    ...repeatable,
    description:
      'with pre-deploy: the services that you release; findings of custom checks about other services only warn',
    helpValue: 'NAMES',
    helpGroup: checks,
  }),
}

/** Flags for waivers. */
export const acceptanceFlags = {
  waivers: Flags.string({
    description: 'waiver file (default: waivers.yaml next to the configuration)',
    helpValue: 'FILE',
    helpGroup: checks,
  }),
}

/** Flags that record a run. */
export const recordFlags = {
  record: Flags.boolean({
    description: 'add the run to the history, and show how long each finding has existed',
    helpGroup: output,
  }),
  history: Flags.string({
    description: 'history file, or postgres:// URL (default: restate-preflight/history.db in ~/.local/state)',
    helpValue: 'FILE|URL',
    helpGroup: advanced,
  }),
}

/** The flag `-o` with these formats. The first format is the default, unless another one is given. */
export const formatFlag = (formats: readonly string[], standard = formats[0]) =>
  Flags.string({
    char: 'o',
    ...repeatable,
    description: `${formats.map((name) => (name === standard ? `${name} (default)` : name)).join(', ')}; add =FILE to write to a file; may be repeated`,
    helpValue: 'FORMAT[=FILE]',
    helpGroup: output,
  })

/** Flags for the output. */
export const outputFlags = {
  output: formatFlag(['pretty', 'json']),
  problems: Flags.boolean({
    char: 'q',
    description: 'show problems only',
    helpGroup: output,
  }),
  verbose: Flags.boolean({ char: 'v', description: 'show all checks and their evidence', helpGroup: output }),
  'no-color': Flags.boolean({ description: 'disable colors, like NO_COLOR=1', helpGroup: advanced }),
}

export interface OutputFlags {
  readonly 'no-color'?: boolean
  readonly problems: boolean
  readonly verbose: boolean
}
