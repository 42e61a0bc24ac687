import { basename } from 'node:path'
import { Command } from '@oclif/core/command'
import {
  configWarnings,
  loadConfig,
  profileNames,
  resolveSettings,
  validateOutput,
  type LoadedConfig,
  type SettingFlags,
  type Settings,
} from '@restate-preflight/config'
import { formatNames, printable } from '@restate-preflight/reporters/formats'
import { meaningOfWords } from '../flags/check-words.ts'
import { ownShell } from '../connect/admin-token.ts'
import { adminUrlOfCli } from '../connect/restate-cli.ts'
import { blamedOnSavedFiles } from '../saved/suspects.ts'
import { fitLine } from '../output/fit-line.ts'
import { standardStreams } from '../output/streams.ts'
import { keepStdoutForOutput } from '../output/standard-streams.ts'

type Flags = SettingFlags & {
  readonly config?: string | undefined
  readonly problems?: boolean | undefined
  readonly environment?: string | undefined
  /** Not a flag: the cluster whose turn it is, if the command reads all clusters. */
  readonly listedCluster?: string | undefined
}

/** The base class of all commands. */
export abstract class PreflightCommand extends Command {
  /** `serve` reads its configuration again after each change. */
  readonly #warnings = new Set<string>()

  /** Rejects, so that `main` reports the error. oclif would set the exit code to 1, which means that a check failed. */
  protected override catch(error: Error): Promise<never> {
    return Promise.reject(blamedOnSavedFiles(error))
  }

  /** Prints to stdout, even after `keepStdoutForOutput`. */
  override log(message = ''): void {
    process.stdout.write(`${printable(message.split('\n')).join('\n')}\n`)
  }

  /** The name and version that reports carry. */
  protected get tool(): { readonly name: string; readonly version: string } {
    return { name: 'restate-preflight', version: this.config.version }
  }

  /**
   * The configuration of this run.
   * @throws PreflightError RP1004 or RP1005.
   */
  protected async readConfig(flags: Flags): Promise<LoadedConfig> {
    // Not earlier, because oclif logs help and versions.
    keepStdoutForOutput()
    const loaded = await loadConfig({ cwd: process.cwd(), env: process.env, path: flags.config })
    await validateOutput(loaded, formatNames)
    if (flags.problems !== true) this.#warnAbout(loaded)
    return loaded
  }

  #warnAbout(config: LoadedConfig): void {
    for (const text of configWarnings(config)) {
      if (!this.#warnings.has(text))
        process.stderr.write(`${fitLine('▲ ', printable(text), standardStreams().stderr)}\n`)
      this.#warnings.add(text)
    }
  }

  /**
   * The settings of this run from flags, environment, profile and configuration.
   * @throws PreflightError RP1003, RP1004, RP1006, RP1007 or RP1048.
   */
  protected settingsFrom(config: LoadedConfig, flags: Flags, profile?: string): Settings {
    const isKubectlPlugin = basename(process.argv[1] ?? '').startsWith('kubectl-')
    const { environment = null } = flags
    const url =
      flags['admin-url'] ?? (environment === null ? undefined : adminUrlOfCli(ownShell(), environment))
    const input = {
      flags: { ...flags, 'admin-url': url },
      env: process.env,
      config,
      profile,
      listedCluster: flags.listedCluster,
      isKubectlPlugin,
    }
    return { ...resolveSettings(input), environment }
  }

  /**
   * The settings of this run, if arguments name a profile and checks.
   * @throws PreflightError RP1003, RP1004, RP1006 or RP1007.
   */
  protected settingsFromArgs(config: LoadedConfig, flags: Flags, words: readonly unknown[]): Settings {
    const { profile, select } = meaningOfWords(words.map(String), profileNames(config.config))
    const selected = [...(flags.select ?? []), ...select]
    return this.settingsFrom(
      config,
      { ...flags, select: selected.length === 0 ? undefined : selected },
      profile,
    )
  }
}
