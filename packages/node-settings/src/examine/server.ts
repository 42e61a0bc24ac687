import type { Setting, SettingsById } from '../read/setting.ts'

/** The server program of Restate, as far as it can be asked without starting it. */
export interface Server {
  version(): Promise<string>
  /** What the server makes of settings. `source` is the TOML as the user wrote it, and replaces their keys. */
  dump(settings: readonly Setting[], source?: string): Promise<Dump | ServerComplaint>
}

/** The configuration that the server would run with. It has `node-name` only if that is set. */
export interface Dump {
  readonly kind: 'dump'
  readonly settings: SettingsById
  /** The warnings about deprecated settings. */
  readonly warnings: readonly string[]
}

/** Why the server would not start. */
export interface ServerComplaint {
  readonly kind: 'refusal'
  /** It can contain values. */
  readonly message: string
  /** The ID of the setting. The server names it only for some tables. */
  readonly id: string | null
}
