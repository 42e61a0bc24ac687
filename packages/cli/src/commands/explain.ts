import * as Args from '@oclif/core/args'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { builtinPlugins } from '../plugins/builtin-plugins.ts'
import { checkIds, checkPage, nearestHint, noSuchCheck } from '../help/check-page.ts'
import { explainedPage, explainedWords, referenceNames, referencePage } from '../help/explained-pages.ts'
import { configFlags } from '../flags/flags.ts'
import { standardStreams } from '../output/streams.ts'
import { prepare } from '../check/prepare.ts'

export default class Explain extends PreflightCommand {
  static override summary = 'Explain a check, an error code, a state or a topic.'
  static override description =
    'The topics are the pages of the reference, such as configuration, facts, exit-codes and glossary. To list them, leave out the argument.'
  static override args = {
    word: Args.string({
      ignoreStdin: true,
      description: 'a check, an error code, a state or a topic',
    }),
  }
  static override flags = { ...configFlags }
  static override examples = [
    '<%= config.bin %> explain RP4001',
    '<%= config.bin %> explain health/metadata-quorum',
    '<%= config.bin %> explain configuration',
  ]

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(Explain)
    const page = await this.pageOf(args.word, flags)
    const { manualPretty } = await import('@restate-preflight/reporters/manual')
    process.stdout.write(manualPretty(page, standardStreams().stdout))
  }

  /** Only the pages of checks need the configuration. The others are also shown if it is broken. */
  private async pageOf(
    word: string | undefined,
    flags: { readonly config?: string | undefined },
  ): Promise<string> {
    const topics = await referenceNames()
    if (word === undefined)
      throw new PreflightError(
        'RP1007',
        `Name a check, an error code, a state or one of these topics:\n${inLines(topics)}`,
      )
    const known = explainedWords.find((each) => each.toLowerCase() === word.toLowerCase())
    if (known !== undefined) return explainedPage(known)
    if (topics.includes(word.toLowerCase())) return referencePage(word.toLowerCase())
    if (/^rp\d/i.test(word)) throw nothingToExplain(word, explainedWords)
    const loaded = await this.readConfig(flags)
    const { plugins: configured } = await prepare(loaded, this.settingsFrom(loaded, flags))
    const loaders = Object.values(builtinPlugins)
    const plugins = [...configured, ...(await Promise.all(loaders.map((load) => load())))]
    const ofCheck = await checkPage(plugins, word)
    if (ofCheck !== null) return ofCheck
    const all = [...topics, ...explainedWords, ...checkIds(plugins)]
    throw word.includes('/') ? noSuchCheck(word, all) : nothingToExplain(word, all)
  }
}

const inLines = (words: readonly string[]): string =>
  words
    .join(', ')
    .replaceAll(/(.{1,76})(?: |$)/g, '$1\n')
    .trimEnd()

const nothingToExplain = (word: string, known: readonly string[]): PreflightError =>
  new PreflightError('RP1009', `There is no page for "${word}".${nearestHint(word, known)}`, { target: word })
