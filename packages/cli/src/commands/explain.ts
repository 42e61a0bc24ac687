import * as Args from '@oclif/core/args'
import { PreflightError } from '@restate-preflight/core'
import { PreflightCommand } from '../running/base-command.ts'
import { builtinPlugins } from '../plugins/builtin-plugins.ts'
import { checkIds, checkPage, nearestHint, noSuchCheck, readablePage } from '../help/check-page.ts'
import { explainedPage, explainedWords } from '../help/explained-pages.ts'
import { configFlags } from '../flags/flags.ts'
import { prepare } from '../check/prepare.ts'

export default class Explain extends PreflightCommand {
  static override summary = 'Print the documentation of a check, an error code or a state.'
  static override args = {
    word: Args.string({
      ignoreStdin: true,
      required: true,
      description: 'a check, an error code or a state, for example RP4001',
    }),
  }
  static override flags = { ...configFlags }
  static override examples = [
    '<%= config.bin %> explain RP4001',
    '<%= config.bin %> explain health/metadata-quorum',
  ]

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(Explain)
    const { word } = args
    const known = explainedWords.find((each) => each.toLowerCase() === word.toLowerCase())
    if (known !== undefined) {
      process.stdout.write(readablePage(await explainedPage(known)))
      return
    }
    // Error codes are explained without reading the configuration, because it may be broken.
    if (/^rp\d/i.test(word)) throw nothingToExplain(word, explainedWords)
    const loaded = await this.readConfig(flags)
    const { plugins: configured } = await prepare(loaded, this.settingsFrom(loaded, flags))
    const loaders = Object.values(builtinPlugins)
    const plugins = [...configured, ...(await Promise.all(loaders.map((load) => load())))]
    const ofCheck = await checkPage(plugins, word)
    if (ofCheck === null) {
      const all = [...explainedWords, ...checkIds(plugins)]
      throw word.includes('/') ? noSuchCheck(word, all) : nothingToExplain(word, all)
    }
    process.stdout.write(ofCheck)
  }
}

const nothingToExplain = (word: string, known: readonly string[]): PreflightError =>
  new PreflightError('RP1009', `There is no page for "${word}".${nearestHint(word, known)}`, { target: word })
