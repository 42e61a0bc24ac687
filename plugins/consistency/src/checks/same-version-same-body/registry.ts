import { type ActionText, type Fact, type MetadataDigest, preflight } from '@restate-preflight/core'
import { wasNotRequested } from '@restate-preflight/core/helpers'
import { codecs } from '@restate-preflight/core/model'
import { checkAgain, keepRunning, saveCachedRegistry, writeBack } from '../../repairs.ts'
import { type ValueCopy, theStore } from './copy.ts'

/** Why there is nothing to compare; otherwise null. `copies` are those of the nodes that report a registry. */
export const whyNotComparable = (
  copies: readonly Fact<MetadataDigest>[],
  stored: Fact<MetadataDigest | null>,
): string | null => {
  if (copies.length === 0) return 'no node that answers has it'
  if (copies.every((copy) => copy.status === 'unavailable' && wasNotRequested(copy.error)))
    return 'the snapshot has only its version'
  const value = stored.status === 'collected' ? stored.value : null
  const hasOldFormat = value?.digest === null && value.failure === null && value.notUnpacked === undefined
  return hasOldFormat ? 'it is stored in an old format, which the nodes convert' : null
}

/**
 * Restate never writes a version twice, so the store has lost what the nodes hold. Nodes that have restarted since then have the stored
 * content. Null unless the others agree, and no place has a newer version.
 */
export const repairRegistry = (
  held: readonly ValueCopy[],
  all: readonly ValueCopy[],
): readonly ActionText[] | null => {
  const stored = held.find(({ place }) => place === theStore)
  const others = held.filter(({ digest }) => digest !== stored?.digest)
  const [witness] = others
  if (stored === undefined || witness === undefined) return null
  if (others.some(({ digest }) => digest !== witness.digest)) return null
  if (all.some(({ version }) => version > stored.version)) return null
  const firstSteps = [
    keepRunning,
    'Do not register or change any service, because that replaces the copies of the nodes.',
    {
      text: 'Find out whether the metadata store was restored from a backup or overwritten. To show how a node differs from it:',
      command: preflight('metadata', 'diff', witness.place, '--key', 'schema_registry'),
    },
  ]
  if ([stored, witness].every(({ codec }) => codec === codecs.flexbuffers))
    return [
      ...firstSteps,
      writeBack('schema_registry', witness.version, stored.version, witness.place),
      checkAgain,
    ]
  return [
    ...firstSteps,
    saveCachedRegistry(witness.place, witness.version),
    'restatectl cannot write a compressed registry. Ask the Restate team for help to store this file under a higher version.',
  ]
}
