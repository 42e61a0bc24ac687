import { metadataKeys, parseEpochKey } from '../model/index.ts'

/** Whether the value of a key may contain credentials: the schema registry does, and unknown keys might. */
export const mayHoldSecrets = (key: string): boolean =>
  !metadataKeys.some((known) => known === key) && key !== 'rule_book' && parseEpochKey(key) === null
