/**
 * Steps that repair the metadata store. Each write names the version that it replaces, so it fails if the key has changed since the check.
 * @packageDocumentation
 */

import { type ActionText, type NodeEntry, preflight, restatectl } from '@restate-preflight/core'
import { type cachedKeys, cachedVersion } from '@restate-preflight/core/helpers'
import type { Ident } from '@restate-preflight/core/model'

type CachedKey = (typeof cachedKeys)[number]

export const keepRunning = { text: 'Do not restart any node.', dangerous: true } as const

export const checkAgain = {
  text: 'Check again before any node restarts, also after a version mismatch. A repair can uncover further damage.',
  dangerous: true,
} as const

/** One step of a JSON patch (RFC 6902). */
export interface PatchOperation {
  readonly op: 'add' | 'remove'
  readonly path: string
  readonly value?: unknown
}

/** JSON in which a `bigint` is an exact number. Node.js 20 has no `JSON.rawJSON`. */
export const toExactJson = (value: unknown): string => {
  if (typeof value === 'bigint') return String(value)
  if (Array.isArray(value)) return `[${value.map(toExactJson).join()}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value)
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${toExactJson(field)}`).join()}}`
}

/** Names are escaped so that neither a message nor a shell takes a part of them for a placeholder or a quote. */
export const patchStep = (
  text: string,
  key: string,
  version: number,
  patch: readonly PatchOperation[],
): ActionText => {
  const json = toExactJson(patch).replaceAll(
    /['<]|\{(?=[A-Za-z])/g,
    (sign) => `\\u00${sign.charCodeAt(0).toString(16)}`,
  )
  return {
    text: `${text} The command applies the change immediately, even with --dry-run:`,
    command: restatectl('metadata', 'patch', '--key', key, '--version', String(version), '--patch', json),
    dangerous: true,
  }
}

/** restatectl cannot choose a version: each write adds 1. An empty patch changes nothing else. */
export const raiseVersion = (key: string, from: number, to: number): ActionText => ({
  text: `Raise the version of ${key} to ${to}:`,
  command: {
    input: { program: 'seq', args: [String(from), String(to - 1)] },
    program: 'xargs',
    args: [
      '-I',
      'VERSION',
      'restatectl',
      'metadata',
      'patch',
      '--key',
      key,
      '--version',
      'VERSION',
      '--patch',
      '[]',
    ],
    outputFile: '/dev/null',
  },
  dangerous: true,
})

/** The version of a key in the memory of all nodes; null if they differ, or if one of them did not answer. */
export const agreedVersion = (
  key: CachedKey,
  nodes: readonly NodeEntry[],
  idents: ReadonlyMap<string, Ident>,
): number | null => {
  const versions = nodes
    .filter(({ registered }) => registered)
    .map((node) => idents.get(node.key))
    .map((ident) => (ident === undefined ? 0 : cachedVersion(ident, key)))
  const [first = 0] = versions
  return first > 0 && versions.every((version) => version === first) ? first : null
}

/** Copies a key from the memory of the nodes to the store. Nodes cannot write it until the store has their version. 0 is a missing key. */
export const writeBack = (key: CachedKey, cached: number, stored: number): readonly ActionText[] => {
  const file = `${key}.v${cached}.json`
  const hasSecrets = key === 'schema_registry'
  return [
    {
      text: `Save ${key} from the memory of the nodes${hasSecrets ? '. The file can contain secrets, so delete it afterwards' : ''}:`,
      command: preflight(
        'metadata',
        'get',
        key,
        '--at',
        'cached',
        '-o',
        `restatectl=${file}`,
        ...(hasSecrets ? ['--no-redact'] : []),
      ),
    },
    {
      text: `Write ${key} back:`,
      command: {
        // In Kubernetes, restatectl runs in a pod, which does not have the file. It prints the whole value.
        ...restatectl('metadata', 'put', '--key', key, '--version', String(stored), '-'),
        inputFile: file,
        outputFile: '/dev/null',
      },
      dangerous: true,
    },
    ...(stored + 1 < cached ? [raiseVersion(key, stored + 1, cached)] : []),
  ]
}
