import { preflight } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** The errors of `can-i configure`. */
export const configureErrors = {
  RP1080: {
    name: 'serverProgramNotUsable',
    title: 'server program not usable',
    meaning: 'The command in --server did not run, or did not answer like restate-server.',
    fix: [
      'Name the program with --server, for example --server ./restate-server.',
      { text: 'To see how to use an image or npx, run', command: preflight('explain', 'RP1080') },
    ],
  },
  RP1081: {
    name: 'settingsNotReadable',
    title: 'settings not readable',
    meaning: 'A file with settings for Restate could not be read, or its form was not understood.',
    fix: [
      'Check the path. Give a TOML file, a Compose file, Helm values, Kubernetes manifests or a systemd unit as the argument, and a file of NAME=VALUE lines with --extra-file.',
    ],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
