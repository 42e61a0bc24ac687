import type { Json } from '@restate-preflight/core/model'
import { record, type Fields, type Read } from './cursor.ts'
import { isMap } from './flex-value.ts'
import { toJson } from './json.ts'

/**
 * The policy of a partition, as set by an operator (`crates/types/src/partitions/leadership_policy.rs`, `placement_policy.rs`). It is
 * kept as stored, because it is only displayed and compared. Unknown fields are listed, and unknown forms are accepted.
 */
export const policyJson: Read<Json> = (value, cursor) => {
  known((fields) => {
    fields.optional('freeze', known(['reason']))
    // `{Node: 2}` or `{Location: "region.zone"}`.
    fields.optional('affinity', known(['Node', 'Location']))
  })(value, cursor)
  return toJson(value, cursor)
}

const known =
  (read: readonly string[] | ((fields: Fields) => void)): Read<null> =>
  (value, cursor) => {
    if (!isMap(value)) return null
    return record((fields) => {
      if (typeof read === 'function') read(fields)
      else fields.ignore(...read)
      return null
    })(value, cursor)
  }
