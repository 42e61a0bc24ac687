import { preflight } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** Errors about the command line, the configuration and waivers. */
export const usageErrors = {
  RP1001: {
    name: 'malformedAddress',
    title: 'malformed address',
    meaning: 'An address does not have the form `http://HOST:PORT` or `HOST:PORT`.',
    fix: ['Use the fabric address of a node, for example http://10.0.0.1:5122.'],
  },
  RP1002: {
    name: 'noSuchCheck',
    title: 'no such check',
    meaning: 'The selected check, tag or plugin does not exist.',
    fix: [{ text: 'To list all checks, run', command: preflight('checks', 'list') }],
  },
  RP1003: {
    name: 'noSuchProfile',
    title: 'no such profile',
    meaning: 'There is no built-in or configured profile with this name.',
    fix: ['Correct the name, or define the profile under `profiles` in the configuration.'],
  },
  RP1004: {
    name: 'invalidConfiguration',
    title: 'invalid configuration',
    meaning: 'The configuration contains an invalid value or an unknown setting.',
    fix: [
      {
        text: 'Correct the line that the message shows. To check the file again, run',
        command: preflight('config', 'validate'),
      },
    ],
  },
  RP1005: {
    name: 'unreadableConfiguration',
    title: 'unreadable configuration',
    meaning: 'The configuration file does not exist, cannot be read, or cannot be parsed.',
    fix: ['Check the path, and correct the line that the message shows.'],
  },
  RP1006: {
    name: 'noSuchCluster',
    title: 'no such cluster',
    meaning: 'The configuration has no cluster with this name.',
    fix: ['Correct the name, or add the cluster under `clusters` in the configuration.'],
  },
  RP1007: {
    name: 'invalidUsage',
    title: 'invalid usage',
    meaning: 'The command line contains an unknown command, flag or value.',
    fix: [{ text: 'Run', command: preflight('help') }],
  },
  RP1008: {
    name: 'unreadableTlsFile',
    title: 'unreadable TLS file',
    meaning:
      'A certificate or key file cannot be read or is not a PEM file, or certificate and key do not belong together.',
    fix: ['Check the files of --tls-ca, --tls-cert and --tls-key, or of `tls` in the configuration.'],
  },
  RP1009: {
    name: 'noSuchPage',
    title: 'no such page',
    meaning: 'The word is not an error code, a check ID or a state.',
    fix: [{ text: 'Use a code such as RP4001, or an ID from', command: preflight('checks', 'list') }],
  },
  RP1010: {
    name: 'noSuchNode',
    title: 'no such node',
    meaning: 'No node of the cluster has this ID, name or address.',
    fix: [{ text: 'Use an ID such as N1, a name or an address from', command: preflight('status') }],
  },
  RP1013: {
    name: 'unreadableWaiverFile',
    title: 'unreadable waiver file',
    meaning: 'The waiver file does not exist or cannot be read.',
    fix: [
      {
        text: 'Check the path and its permissions. To create a waiver file, run',
        command: preflight('waiver', 'add'),
      },
    ],
  },
  RP1014: {
    name: 'invalidWaiverFile',
    title: 'invalid waiver file',
    meaning: 'The file is not valid YAML, or does not contain a valid list of waivers.',
    fix: ['Correct the line that the message shows.'],
  },
  RP1015: {
    name: 'invalidWaiver',
    title: 'invalid waiver',
    meaning: 'The new waiver is invalid, or its ID already exists.',
    fix: ['Correct the value that the message shows. The file was not changed.'],
  },
  RP1016: {
    name: 'noSuchWaiver',
    title: 'no such waiver',
    meaning: 'The waiver file has no entry with this ID.',
    fix: [{ text: 'Use an ID from', command: preflight('waiver', 'list') }],
  },
  RP1017: {
    name: 'noSuchFinding',
    title: 'no such finding',
    meaning: 'The report has no finding with this ID or fingerprint, or several findings of this check.',
    fix: ['Use an ID (f-…) or a fingerprint from the report.'],
  },
  RP1018: {
    name: 'commandNotStarted',
    title: 'command could not be started',
    meaning: 'The command after `--` could not be started.',
    fix: [
      'Check its name, path and permissions. Exit code 127 of gate means that it was not found, 126 that it is not executable.',
    ],
  },
  RP1019: {
    name: 'reportOfOtherCluster',
    title: 'report of another cluster',
    meaning: 'The saved report or snapshot does not show the cluster that a flag or a variable names.',
    fix: [
      'Pass a file of the cluster that this job deploys to.',
      'If it is the same cluster, name it in the same way in both jobs.',
    ],
  },
  RP1024: {
    name: 'unprotectedAddress',
    title: 'unprotected address',
    meaning: '`serve` would answer requests from other machines without authentication.',
    fix: [
      'Set a token in RESTATE_PREFLIGHT_TOKEN or `serve.tokenFile`, or require client certificates with `serve.tls.ca`.',
      'To serve only this machine, use a loopback address such as 127.0.0.1:9122.',
    ],
  },
  RP1025: {
    name: 'addressNotAvailable',
    title: 'address not available',
    meaning: '`serve` or `guard` cannot listen on this address.',
    fix: ['Stop the process that uses the port, or choose another address with --listen.'],
  },
  RP1026: {
    name: 'fileTooLarge',
    title: 'file too large',
    meaning: 'The file exceeds a limit for its size, its number of values or its nesting.',
    fix: ['Check that it is the right file, or make it smaller.'],
  },
  RP1041: {
    name: 'nodeJsTooOld',
    title: 'Node.js is too old',
    meaning: 'restate-preflight needs Node.js 26 or later.',
    fix: [
      'Put `npx --yes --package node@26` in front of the command. It downloads Node.js 26 once, and changes nothing else.',
      'Or install a current Node.js.',
    ],
  },
  RP1042: {
    name: 'noWorkingDirectory',
    title: 'no working directory',
    meaning: 'The working directory was deleted, so the configuration cannot be searched.',
    fix: ['Change to the folder of your project, and run the command again.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
