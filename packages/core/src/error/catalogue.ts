import { preflight } from '../steps/command.ts'
import { adminErrors } from './admin-errors.ts'
import { configureErrors } from './configure-errors.ts'
import { deploymentErrors } from './deployment-errors.ts'
import type { ErrorDefinition } from './error-definition.ts'
import { fileErrors } from './file-errors.ts'
import { guardErrors } from './guard-errors.ts'
import { ingressErrors } from './ingress-errors.ts'
import { kubernetesErrors } from './kubernetes-errors.ts'
import { nodeErrors } from './node-errors.ts'
import { pluginErrors } from './plugin-errors.ts'
import { usageErrors } from './usage-errors.ts'

/** The layers by the first digit of a code. */
export const errorLayers = {
  1: 'usage, configuration, plugins and files',
  2: 'network: address, DNS, TCP, TLS, HTTP/2',
  3: 'gRPC',
  4: 'Restate service',
  5: 'decoding, and facts of plugins',
  6: 'the run itself',
  7: 'checks',
  9: 'restate-preflight itself',
} as const

const define = <const Catalogue extends Readonly<Record<`RP${number}`, ErrorDefinition>>>(
  catalogue: Catalogue,
) => ({ ...catalogue, ...adminErrors, ...deploymentErrors, ...ingressErrors, ...pluginErrors, ...fileErrors })

/** All errors that restate-preflight reports. The texts about Restate are based on the answers of real servers (1.6.2 and 1.7.12). */
export const errorCatalogue = define({
  ...usageErrors,
  ...configureErrors,
  RP1101: {
    name: 'pluginNotFound',
    title: 'plugin not found',
    meaning: 'There is no package or file with this name from `plugins`.',
    fix: ['Install the package in the folder of the configuration, or correct the path.'],
  },
  RP1102: {
    name: 'pluginFailedToLoad',
    title: 'plugin failed to load',
    meaning: 'The plugin threw an exception while it was loaded.',
    fix: ['Fix the plugin, or remove it from `plugins`.'],
  },
  RP1103: {
    name: 'pluginLoadTimedOut',
    title: 'plugin took too long to load',
    meaning: 'The plugin was not loaded within the time limit.',
    fix: [
      'Move slow code out of the import of the plugin and into its collectors, or remove the plugin from `plugins`.',
    ],
  },
  RP1104: {
    name: 'invalidPlugin',
    title: 'invalid plugin',
    meaning: 'The module does not export the result of `definePlugin`, or one of its checks is invalid.',
    fix: ['Correct what the message shows. A plugin exports the result of `definePlugin` as default.'],
  },
  RP1105: {
    name: 'unsupportedPluginApiVersion',
    title: 'unsupported plugin API version',
    meaning: 'The plugin needs a plugin API version that this version of restate-preflight does not support.',
    fix: ['Update the plugin or restate-preflight, so that both use the same API version.'],
  },
  RP1106: {
    name: 'duplicateCheckId',
    title: 'duplicate check ID',
    meaning: 'Two loaded checks have the same ID.',
    fix: ['Give each check its own ID, and list each plugin only once in `plugins`.'],
  },
  ...guardErrors,
  ...nodeErrors,
  ...kubernetesErrors,
  RP5001: {
    name: 'metadataUndecodable',
    title: 'metadata value cannot be decoded',
    meaning: 'The value in the metadata store is damaged or has an unknown format.',
    fix: [{ text: 'Run', command: preflight('check', 'consistency/metadata-decodable') }],
  },
  RP5002: {
    name: 'replyUndecodable',
    title: 'reply cannot be decoded',
    meaning: 'The reply is not a valid message of this service.',
    fix: ['Check that the address belongs to a Restate node, and that its version is supported.'],
  },
  RP5010: {
    name: 'metadataTooLarge',
    title: 'not enough memory for a metadata value',
    meaning: 'The value needs more memory than restate-preflight may use. It may be intact.',
    fix: [
      'Give the container more memory, or raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES.',
      'For schema_registry, you can also remove deployments that are no longer used.',
    ],
  },
  RP6001: {
    name: 'runTimedOut',
    title: 'run timed out',
    meaning: 'The timeout for the whole run expired before this could be read.',
    fix: ['Increase --timeout, or select fewer checks.'],
  },
  RP6002: {
    name: 'interrupted',
    title: 'interrupted',
    meaning: 'The run was interrupted before this could be read.',
    fix: ['Run the command again.'],
  },
  RP6003: {
    name: 'notInSnapshot',
    title: 'not in the snapshot',
    meaning:
      'The snapshot does not contain this fact. It was created for other checks or by an older version.',
    fix: ['Create a new snapshot with this version and the same plugins.'],
  },
  RP6004: {
    name: 'noNodeAvailable',
    title: 'no node available',
    meaning: 'None of the nodes that answer could provide this data.',
    fix: [
      'If a node does not answer, start it or restore its network connection. If a node has just started, run the command again.',
    ],
  },
  RP6005: {
    name: 'nodeSkipped',
    title: 'node skipped',
    meaning:
      'With --single-address, only the given nodes are read. Other nodes are skipped: they neither pass nor fail.',
    fix: ['To read all nodes, remove --single-address.'],
  },
  RP6006: {
    name: 'outOfReach',
    title: 'not reachable from this machine',
    meaning:
      'This machine cannot connect to the node, but the cluster reports it as alive. Checks that need an answer from the node itself skip it.',
    fix: [
      'Run restate-preflight in a network that can reach the nodes, or map their addresses with `addressMap` in the configuration.',
    ],
  },
  RP6007: {
    name: 'stuckOrBusy',
    title: 'leader may be stuck or busy',
    meaning:
      'The leader of a partition has records to apply. One snapshot cannot show whether it makes progress, and no second one was available.',
    fix: ['Run the check again. If you used `--confirm off`, remove it.'],
  },
  RP6008: {
    name: 'clusterChanged',
    title: 'cluster changed during the check',
    meaning:
      'A node, a connection between nodes, a partition or the metadata store stopped working during the last re-check, so earlier results are out of date.',
    fix: [
      { text: 'To find out what keeps failing, run', command: preflight('status', '--watch') },
      'Run the check again when the cluster is stable.',
    ],
  },
  RP6009: {
    name: 'notKnownYet',
    title: 'not known yet after a start',
    meaning:
      'A node that has just started does not know yet what a check needs. It finds out within a minute.',
    fix: ['Run the check again in a minute.'],
  },
  RP7001: {
    name: 'checkThrew',
    title: 'check threw an exception',
    meaning: 'This is a bug in the check, not a problem of the cluster.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP7002: {
    name: 'checkTimedOut',
    title: 'check took too long',
    meaning: 'The check did not finish in time. This is a bug in the check, not a problem of the cluster.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP7003: {
    name: 'invalidCheckResult',
    title: 'check returned an invalid result',
    meaning: 'The check is asynchronous, returned a value, or reported too many findings.',
    fix: ['Fix the check, or report the error to its author. Until then, skip the check with --skip.'],
  },
  RP7010: {
    name: 'unhandledError',
    title: 'unhandled error, probably in a plugin',
    meaning:
      'An error was thrown outside of any check or collector, so custom checks may have missed a finding.',
    fix: [
      'Look for a missing `await` in your plugins, or for a callback that throws. The log has the error.',
    ],
  },
  RP9001: {
    name: 'internalError',
    title: 'internal error',
    meaning: 'restate-preflight failed because of a bug.',
    fix: ['Report the error message, with a snapshot if you have one.'],
  },
})

/** A code of the catalogue: `RP` and four digits. The first digit is the layer. */
export type ErrorCode = keyof typeof errorCatalogue

/** The codes by their names, for code that decides by an error: `error.code === errorCodes.notInSnapshot`. */
export const errorCodes = Object.fromEntries(
  Object.entries(errorCatalogue).map(([code, { name }]) => [name, code]),
) as { readonly [Code in ErrorCode as (typeof errorCatalogue)[Code]['name']]: Code }

/** How the codes of one subject begin. */
export const errorGroups = {
  network: 'RP2',
  tls: 'RP22',
  kubernetes: 'RP25',
  restate: 'RP4',
  decoding: 'RP5',
  run: 'RP6',
  checks: 'RP7',
} as const

/** Codes that are no longer used. They must not be reused. */
export const retiredErrorCodes: readonly string[] = [
  'RP1021',
  'RP1022',
  'RP1023',
  'RP1040',
  'RP1109',
  'RP1130',
  'RP1131',
  'RP1132',
  'RP1133',
  'RP1134',
  'RP1135',
  'RP1136',
  'RP1137',
  'RP1138',
  'RP1139',
  'RP1140',
  'RP1207',
  'RP1208',
  'RP1215',
  'RP1216',
  'RP1217',
  'RP1218',
  'RP1219',
  'RP4013',
  'RP4014',
  'RP5005',
  'RP7004',
  'RP7005',
  'RP7006',
  'RP7007',
  'RP7008',
  'RP7009',
]

/** Whether a text is a code of the catalogue. */
export const isErrorCode = (code: string): code is ErrorCode => Object.hasOwn(errorCatalogue, code)
