import { agree, counted } from '@restate-preflight/core'
import { type DescribedCall, explainMask, handlerKey } from '@restate-preflight/core/host'
import type { Service } from '@restate-preflight/core/model'
import { shortList } from '../short-list.ts'

/** For each handler: the number of these calls, their most frequent errors, and the keys that they hold. */
export const summarizeCalls = (
  calls: readonly DescribedCall[],
  services: readonly Service[],
): readonly string[] => {
  const exclusive = new Set(
    services.flatMap(({ name: service, handlers }) =>
      handlers.flatMap(({ name: handler, kind }) =>
        kind === 'exclusive' ? handlerKey({ service, handler }) : [],
      ),
    ),
  )
  const lines = largestFirst(calls, handlerKey).flatMap(([target, own]) => {
    const errors = largestFirst(own, errorOf).filter(([error]) => error !== '')
    const keys = own.flatMap(({ key }) => (key !== undefined && exclusive.has(target) ? key : [])).sort()
    return [
      `${target}: ${counted(own.length, 'call')}`,
      ...errors.slice(0, maxErrors).map(([error, { length }]) => `  ${length} with ${error}`),
      ...(errors.length > maxErrors ? [`  ${counted(errors.length - maxErrors, 'other error')}`] : []),
      ...(keys.length === 0
        ? []
        : [
            `  ${agree(keys.length, '1 holds its key', `${keys.length} hold their keys`)}, so later calls wait: ${shortList(keys.map((key) => JSON.stringify(key)))}`,
          ]),
    ]
  })
  return [...lines, ...explainMask(calls.map(({ reason }) => reason))]
}

const maxErrors = 3

const errorOf = ({ code, reason }: DescribedCall): string => [code, reason].filter(Boolean).join(', ')

const largestFirst = (calls: readonly DescribedCall[], by: (call: DescribedCall) => string) =>
  [...Map.groupBy(calls, by)].sort(([, a], [, b]) => b.length - a.length)
