import type { SettingProblem } from './configure-report.ts'

/** What the server program has shown about a configuration. */
export interface Examination {
  /** Null if the program did not answer in time. */
  readonly version: string | null
  readonly problems: readonly SettingProblem[]
  readonly notes: readonly string[]
  /** The settings that the server would run with, by key; null if it refuses the configuration. They can be secrets. */
  readonly applied: ReadonlyMap<string, AppliedSetting> | null
  /** Missing if the files name no image of Restate with a version. */
  readonly image?: Image | undefined
}

/** An image of Restate whose tag is a version. */
export interface Image extends Pick<Origin, 'file' | 'line'> {
  /** Without its digest. */
  readonly name: string
  /** `1.8` or `1.8.1`, without a prefix or a suffix. */
  readonly tag: string
}

/** A setting in the output of `--dump-config`. */
export interface AppliedSetting {
  /** A list of texts is in JSON. */
  readonly value: string
  /** Whether the value is a stand-in, because the real one is only set when the server starts. */
  readonly isOpen?: boolean
  /** Whether the value must not be printed for any key, because it is more than a word or an amount. */
  readonly isHidden?: boolean
  /** Null for a default. */
  readonly origin: Origin | null
}

/** Where the user has written a setting. */
export interface Origin {
  /** The key with its tables, or the name of the variable. */
  readonly key: string
  readonly file: string
  readonly line: number
}

/** A problem with defaults for all that is not given. */
export const settingProblem = (
  rule: SettingProblem['rule'],
  reason: string,
  {
    key = null,
    file = null,
    line = null,
    meant = null,
    applies = null,
    details = [],
    error = null,
  }: Partial<SettingProblem> = {},
): SettingProblem => ({ rule, key, file, line, reason, meant, applies, details, error })

/** `restate.toml:12`. */
export const placeOf = ({ file, line }: Origin): string => `${file}:${line}`
