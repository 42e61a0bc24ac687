import { type AdminOptions, openCallReader } from '@restate-preflight/cluster/deployments'
import type { Settings } from '@restate-preflight/config'
import type { CallsInput } from '@restate-preflight/engine'
import { withoutPayload } from '../../connect/only-error-codes.ts'

/** Opens readers of single calls that follow the setting `callErrors`. */
export const readerOpener =
  ({ callErrors }: Settings, options: AdminOptions, signal: AbortSignal): CallsInput['openReader'] =>
  async (snapshot, api) => {
    const reader = await openCallReader(snapshot, api, options, signal)
    if (callErrors !== 'code') return reader
    return {
      ...reader,
      describe: async (ids) =>
        (await reader.describe(ids)).map(({ key, reason, ...rest }) => ({
          ...rest,
          key: key && '***',
          reason: reason && 'text hidden',
        })),
      origins: () => Promise.resolve(new Map()),
      positions: async (ids) =>
        new Map([...(await reader.positions(ids))].map(([id, position]) => [id, withoutPayload(position)])),
    }
  }
