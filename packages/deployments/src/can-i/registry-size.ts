import { facts, preflight, valueOf } from '@restate-preflight/core'
import { bytesText, valueLimitIn } from '@restate-preflight/core/helpers'
import { codecs } from '@restate-preflight/core/model'
import type { RegisterSituation } from './register-situation.ts'
import type { Objection } from './ruling.ts'

/** Source: `METADATA_SIZE_HARD_LIMIT` in Restate. */
const usableShare = 0.95
/** What Restate stores of a deployment besides its manifest. */
const overheadBytes = 1_000

/** A dry run stores nothing, so it succeeds with a full registry. Only the nodes report the size and the limit. */
export const registryFull = ({ snapshot, manifest, known }: RegisterSituation): readonly Objection[] => {
  const { bytes, codec } = valueOf(snapshot, facts.stored, 'schema_registry') ?? {}
  const limit = valueLimitIn(snapshot)
  if (bytes === undefined || limit === null || manifest === undefined || known !== undefined) return []
  const { size } = manifest
  const added = (codec === codecs.zstdBilrost ? size.compressedBytes : size.bytes) + overheadBytes
  const [store, usable] =
    limit.source === 'restate' ? ['Restate', Math.floor(usableShare * limit.bytes)] : ['etcd', limit.bytes]
  if (bytes + added < usable) return []
  return [
    {
      reason: 'the registry has no room for this deployment',
      details: [
        `It has ${bytesText(bytes)}, this version adds about ${bytesText(added)}, and ${store} stores at most ${bytesText(usable)}. ${limit.note}`.trim(),
      ],
      consequence: 'size:registry',
      steps: [
        {
          text: 'Remove unused deployments, or raise the limit. For the steps:',
          command: preflight('explain', 'health/metadata-values-fit'),
        },
      ],
    },
  ]
}

/** A yes does not cover the room in the registry if its size is not known. */
export const noteUnreadSize = ({ snapshot, known }: RegisterSituation): readonly string[] =>
  known === undefined && valueOf(snapshot, facts.stored, 'schema_registry') === undefined
    ? ['The size of the registry was not read. Only the nodes report it.']
    : []
