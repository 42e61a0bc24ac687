import type { Json } from '@restate-preflight/core/model'
import { type Cursor, record, type Fields, type Read } from './cursor.ts'
import { describe, isMap } from './flex-value.ts'
import { toJson } from './json.ts'

/**
 * The policy of a partition, as set by an operator (`crates/types/src/partitions/leadership_policy.rs`, `placement_policy.rs`). It is
 * kept as stored, because it is only displayed and compared. Unknown fields are listed, and forms that Restate refuses are noted.
 */
export const policyJson: Read<Json> = (value, cursor) => {
  known((fields) => {
    fields.optional('freeze', freeze)
    fields.optional('affinity', affinity)
  })(value, cursor)
  return toJson(value, cursor)
}

const known =
  (read: (fields: Fields, cursor: Cursor) => void): Read<void> =>
  (value, cursor) => {
    if (isMap(value)) record(read)(value, cursor)
    else cursor.noteRefusal(`expected a map, found ${describe(value)}`)
  }

const freeze = known((fields, cursor) => {
  if (typeof fields.optional('reason', toJson) !== 'string') cursor.noteRefusal('expected a reason as text')
})

/** `{Node: 2}` or `{Location: "region.zone"}`. */
const affinity = known((fields, cursor) => {
  const [node, location] = [fields.optional('Node', toJson), fields.optional('Location', toJson)]
  if (typeof node !== 'number' && typeof location !== 'string')
    cursor.noteRefusal('expected a Node as a number, or a Location as text')
})
