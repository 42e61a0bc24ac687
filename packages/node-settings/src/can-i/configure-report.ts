import type { Action, Answer, ErrorRecord } from '@restate-preflight/core'
import type { Instant } from '@restate-preflight/core/model'
import type { ReportSchemaVersion } from '@restate-preflight/engine/parts'

/** Whether a version of Restate reads all settings of a configuration. */
export interface CanIConfigureReport {
  readonly schemaVersion: ReportSchemaVersion
  readonly tool: { readonly name: string; readonly version: string }
  readonly step: 'configure'
  /** The TOML file and the files with variables, as given. */
  readonly files: readonly string[]
  /** The number of settings in the files. */
  readonly settings: number
  /** The version of the program in `--server`; null if it did not answer in time. */
  readonly serverVersion: string | null
  /** The cluster that the settings were compared with; null if there is none, or it could not be read. */
  readonly cluster: { readonly name: string; readonly versions: readonly string[] } | null
  readonly takenAt: Instant
  readonly answer: Answer
  /** The rule of the first blocker, or `settings-read` for a yes. */
  readonly rule: string
  /** 0 yes, 3 unknown, 5 no, 130 or 143 interrupted. */
  readonly exitCode: number
  /** The answer in a sentence. */
  readonly because: string
  /** All that prevents a yes. The first one gave the answer. */
  readonly blockers: readonly SettingProblem[]
  /** The problems that were accepted with `--accept`. */
  readonly accepted: readonly SettingProblem[]
  /** What has no effect, and what to consider. */
  readonly notes: readonly string[]
  readonly nextSteps: readonly Action[]
}

/** Something that prevents a yes. */
export interface SettingProblem {
  readonly rule:
    | 'file-refused'
    | 'value-refused'
    | 'version-unsupported'
    | 'cut-off-from-data'
    | 'cluster-splits'
    | 'operator-refuses'
    | 'delayed-sends'
    | 'key-ignored'
    | 'value-ignored'
    | 'node-name-unknown'
    | 'version-unknown'
    | 'sends-unread'
    | 'cluster-unread'
    | 'not-finished'
  /** The key with its tables, the name of the variable, or `image`; null if the problem is not about one setting. */
  readonly key: string | null
  /** Where the setting is. Both are null if it is not set. */
  readonly file: string | null
  readonly line: number | null
  readonly reason: string
  /** The key or variable that was probably meant; null if none is known. */
  readonly meant: string | null
  /** The value that applies instead, in TOML; null if there is none, or if it can be a secret. */
  readonly applies: string | null
  /** Further sentences. */
  readonly details: readonly string[]
  /** Why the cluster could not be read; null for other problems. */
  readonly error: ErrorRecord | null
}
