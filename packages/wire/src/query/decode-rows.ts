import { messageOf } from '@restate-preflight/core/host'
import { type QueryLimits, queryLimits } from './queries.ts'
import { requireTextTable } from './table-shape.ts'

/** The rows of a query result with the texts of the requested columns, or the reason why they cannot be read. */
export type DecodedRows =
  | { readonly ok: true; readonly rows: readonly (readonly (string | null)[])[] }
  | { readonly ok: false; readonly reason: string }

/**
 * Decodes the rows of a predefined query from the messages of the result, in order. Never rejects: the reason is returned if the
 * bytes are not the expected table or if it is too large.
 */
export const decodeRows = async (
  messages: readonly Uint8Array[],
  columns: readonly string[],
  limits: QueryLimits = queryLimits.config,
): Promise<DecodedRows> => {
  try {
    // Copied, because each message must start at a multiple of eight to read numbers.
    const parts = messages.map((message) => new Uint8Array(message))
    for (const part of parts) requireTextTable(part)
    const { tableFromIPC } = await import('./arrow.ts')
    const table = tableFromIPC(parts)
    if (table.numRows > limits.rows) return refused(`${table.numRows} rows`)
    const found = columns.map((name) => table.getChild(name))
    const missing = columns.filter((_, index) => found[index] == null)
    if (missing.length > 0) return refused(`there is no column ${missing.join(', ')}`)
    let text = 0
    const rows = Array.from({ length: table.numRows }, (_, row) =>
      found.map((column): string | null => {
        const value: unknown = column.at(row)
        if (value === null) return null
        if (typeof value !== 'string') throw new Error('a value that is not text')
        text += value.length
        // Several rows can refer to the same bytes.
        if (text > limits.bytes) throw new Error(`more than ${limits.bytes} characters`)
        return value
      }),
    )
    return { ok: true, rows }
  } catch (error) {
    return refused(messageOf(error))
  }
}

const refused = (reason: string): DecodedRows => ({ ok: false, reason })
