import { type ActionText, list, type NameOf, preflight } from '@restate-preflight/core'
import { changeText, firstOf, type Setback } from '@restate-preflight/core/helpers'

const maxListed = 4

/** The message for a cluster whose nodes have all started since it has lost metadata. It forbids no restart, and advises no write. */
export const wentBack = {
  summary: 'The cluster went back to an earlier state, or its metadata was edited',
  details: 'All running nodes have started since {since}. {losses}.',
  impact:
    'After a restore, all calls, state and deployments since the backup are lost. No node has the earlier metadata any more, and writing it back can stop the cluster.',
  fix: [
    'If you have restored a backup, check that the current version of each service is registered. Otherwise, find out who has changed the volumes or the metadata, and check the state of your services.',
    {
      text: 'After a restore, also move partition snapshots to an empty prefix. Otherwise, a new replica can start from a state that the restore has undone. For the steps, see:',
      command: preflight('explain', 'recover'),
    },
  ],
} as const

/** The values for `wentBack`. */
export const describeRestore = (
  { seenAt, isOlder, fallen, edited, deployments }: Setback,
  nameOf: NameOf,
): { readonly since: string; readonly losses: string } => {
  const parts: Record<string, readonly string[]> = {
    'Deployments that are gone': deployments.map(
      ({ address, services }) => `${address} (${list(firstOf(services, maxListed))})`,
    ),
    'Lower versions': fallen.map(({ key, before, after }) => `${key} ${before} → ${after || 'missing'}`),
  }
  for (const { key, changes } of edited.slice(0, maxListed))
    parts[`Changes in ${key}`] = changes.map((change) => changeText(change, nameOf))
  const sentences = Object.entries(parts)
    .filter(([, items]) => items.length > 0)
    .map(([title, items]) => `${title}: ${firstOf(items, maxListed).join('; ')}`)
  return { since: isOlder ? 'the earlier values were seen' : seenAt, losses: sentences.join('. ') }
}

/** The steps of `wentBack`, with a waiver for only this finding. `key` is the key of the finding. */
export const stepsToAccept = (check: string, metadataKey: string, key: string): readonly ActionText[] => {
  const fingerprint = `${check}:went-back:metadata-key=${metadataKey}#${key}`
  return [
    ...wentBack.fix,
    {
      text: 'In recorded runs, this finding ends after a day. To accept it now:',
      command: preflight('waiver', 'add', fingerprint, '--for', '1d', '--reason', 'known restore or edit'),
    },
  ]
}
