import { releasesBetween } from '@restate-preflight/core/host'
import type { SettingPath, Setting } from '../read/setting.ts'

/** A setting that has lost its effect. */
export interface Dropped {
  readonly since: string
  /** The key that replaces it. */
  readonly instead: SettingPath | undefined
}

/** What the release notes up to a version state about a setting. The server still parses a few that have no effect. */
export const droppedIn = (version: string, { id }: Setting): Dropped | undefined =>
  releasesBetween(null, version)
    .flatMap(({ version: since, settings = [] }) =>
      settings.flatMap((change) =>
        change.kind === 'dropped' && `${id}.`.startsWith(`${change.name}.`)
          ? { since, instead: change.instead?.split('.') }
          : [],
      ),
    )
    .at(-1)
