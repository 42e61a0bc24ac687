import { preflight } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** Errors about custom plugins, their checks and their collectors. */
export const pluginErrors = {
  RP1107: {
    name: 'invalidOptionSchema',
    title: 'invalid option schema',
    meaning:
      'The schema for the options of a check threw an exception, is asynchronous, or is not a Standard Schema.',
    fix: ['Use a synchronous schema. If the plugin is not yours, report the error to its author.'],
  },
  RP1108: {
    name: 'duplicateCollector',
    title: 'duplicate collector',
    meaning: 'Two loaded plugins collect a fact with the same ID.',
    fix: ['Remove one of the two plugins from `plugins`.'],
  },
  RP1120: {
    name: 'invalidPackageName',
    title: 'invalid package name',
    meaning: 'The name of the new plugin is not a valid npm package name.',
    fix: [
      'Use lowercase letters, digits and hyphens, with an optional scope, for example @acme/preflight-checks.',
    ],
  },
  RP1121: {
    name: 'invalidCheckNamespace',
    title: 'invalid check namespace',
    meaning: 'The namespace of a plugin can contain only lowercase letters, digits and hyphens.',
    fix: ['Choose a namespace with --namespace, for example --namespace acme.'],
  },
  RP1122: {
    name: 'nameReserved',
    title: 'name is reserved',
    meaning: 'The name or namespace of the new plugin is already used by a built-in plugin.',
    fix: ['Choose another name, or set another namespace with --namespace.'],
  },
  RP1123: {
    name: 'folderNotEmpty',
    title: 'folder is not empty',
    meaning: 'A new plugin needs a new or empty folder, so that no files are overwritten.',
    fix: ['Choose another folder with --dir, or empty this one.'],
  },
  RP1124: {
    name: 'pluginNotWritten',
    title: 'new plugin cannot be written',
    meaning:
      'The files of the new plugin could not be written. Files that were already written were removed.',
    fix: [
      'Check the permissions of the parent folder and the free disk space, or choose another folder with --dir.',
    ],
  },
  RP5003: {
    name: 'collectorFailed',
    title: 'collector failed',
    meaning:
      'The function that reads a fact threw an exception. This is a bug in the plugin, not a problem of the cluster.',
    fix: [
      'Fix the plugin, or report the error to its author. Until then, skip the checks that need the fact.',
    ],
  },
  RP5004: {
    name: 'collectorTimedOut',
    title: 'collector took too long',
    meaning: 'The function that reads a fact did not finish within its time limit.',
    fix: [
      'Check whether the source that it reads is slow, or increase its time limit. Until then, skip the checks that need the fact.',
    ],
  },
  RP5006: {
    name: 'invalidCollectorValue',
    title: 'collector returned an invalid value',
    meaning: 'The function that reads a fact returned no value, or a value that is too large or is not JSON.',
    fix: [
      'Fix the plugin, or report the error to its author. Until then, skip the checks that need the fact.',
    ],
  },
  RP5007: {
    name: 'externalServiceSilent',
    title: 'external service did not answer',
    kind: 'connection-failed',
    meaning:
      'An external service that a plugin reads, such as an endpoint, a bucket or a broker, did not answer.',
    fix: ['The message shows where the connection failed. Check the host that it names.'],
  },
  RP5008: {
    name: 'unusableExternalResponse',
    title: 'unusable response from an external service',
    meaning:
      'An external service that a plugin reads refused the request, or returned something that cannot be used.',
    fix: ['Check the address in the options of the collector.'],
  },
  RP5011: {
    name: 'settingNotAvailable',
    title: 'setting not available',
    meaning: 'A node does not report a setting that a check declares, or hides its value.',
    fix: [
      { text: 'Compare the name with the settings of the nodes', command: preflight('explain', 'settings') },
    ],
  },
  RP5009: {
    name: 'externalTlsFailed',
    title: 'TLS to an external service failed',
    meaning:
      'The certificate of an external service is not trusted, has expired or is for another host, or the service requires a client certificate.',
    fix: [
      'Set `ca`, `cert` and `key` under `tls` of the collector in the configuration, or set NODE_EXTRA_CA_CERTS.',
    ],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
