import type { LogletCopy, LogletTails } from '@restate-preflight/core/model'
import type { QueryAnswer } from '../transport/query.ts'

/** A log server with a row that cannot be read counts as unanswered, because a missing row would mean that it has received nothing. */
export const toLogletTails = ({ rows, warnings }: QueryAnswer): LogletTails => {
  const copies: LogletCopy[] = []
  const unanswered = new Set(warnings.map(({ node }) => idOf(node)))
  for (const row of rows) {
    const copy = copyOf(row)
    if (copy === null) unanswered.add(idOf(row[1]))
    else copies.push(copy)
  }
  return { copies, unanswered: [...unanswered].filter(Number.isInteger) }
}

const copyOf = (row: QueryAnswer['rows'][number]): LogletCopy | null => {
  const [loglet, node, tail, globalTail, isSealed, silentSeconds] = row
  const [logId, segment] = loglet?.split('_') ?? []
  const numbers = {
    logId: numberOf(logId),
    segment: numberOf(segment),
    node: idOf(node),
    tail: numberOf(tail),
    globalTail: numberOf(globalTail),
    silentSeconds: numberOf(silentSeconds),
  }
  return Object.values(numbers).every(Number.isInteger)
    ? { ...numbers, isSealed: isSealed !== 'false' }
    : null
}

type Cell = string | null | undefined

const numberOf = (text: Cell): number => Number.parseInt(text ?? '', 10)

/** `N2` or `N2:1`. */
const idOf = (node: Cell): number => numberOf(node?.slice(1))
