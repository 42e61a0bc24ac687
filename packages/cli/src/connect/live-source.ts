import type { Settings } from '@restate-preflight/config'
import { connectWithAdmin } from './connection.ts'
import type { Progress } from '../output/progress.ts'
import type { OpenSource } from './disposable-source.ts'

/**
 * The cluster in the settings. Connections stay open for re-checks.
 * @throws PreflightError RP1001 or RP1008.
 */
export const openLive = async (
  settings: Settings,
  progress: Progress,
  now?: () => number,
): Promise<OpenSource> => {
  const cluster = await connectWithAdmin(settings, now)
  return {
    live: true,
    collect: ({ silent, ...request }) => {
      progress.reading()
      return cluster.collect({ ...request, skip: silent })
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  }
}
