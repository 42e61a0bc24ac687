import { isDeepStrictEqual } from 'node:util'
import type { LoadedConfig } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import type { Setup, SetupSource } from '@restate-preflight/server'

/** A configuration with what it asks for. */
interface Loaded {
  readonly loaded: LoadedConfig
  readonly setup: Setup
  /** The location of the history. */
  readonly history: string
}

/** Loads the configuration again, and compares it with the one that the process has started with. */
export const sourceAfter = (first: Loaded, load: () => Promise<Loaded>): SetupSource => ({
  file: first.loaded.file,
  load: async () => {
    const next = await load()
    // An editor or a deployment may have emptied the file for a moment. The default would be a cluster on this machine.
    if (hasClusters(first) && !hasClusters(next))
      throw new PreflightError('RP1004', `${first.loaded.file ?? ''} no longer contains clusters.`)
    const [before, now] = [fixedSettings(first), fixedSettings(next)]
    return {
      ...next.setup,
      needRestart: Object.keys(before).filter((name) => !isDeepStrictEqual(before[name], now[name])),
    }
  },
})

const hasClusters = ({ loaded }: Loaded): boolean => Object.keys(loaded.config.clusters ?? {}).length > 0

const fixedSettings = ({ setup: { settings }, history }: Loaded): Readonly<Record<string, unknown>> => ({
  'serve.listen': settings.listen,
  'serve.grpc': settings.grpc,
  'serve.tokenFile': settings.token,
  'serve.tls': settings.tls,
  history,
})
