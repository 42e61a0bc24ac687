import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { profileNames } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { allSettings } from '@restate-preflight/core/host'
import { exitCodes, recordedSource } from '@restate-preflight/engine'
import { json, printable } from '@restate-preflight/reporters/formats'
import { readRecording, withSettings } from '../connect/source.ts'
import { withLocalNode } from '../connect/with-nodes.ts'
import { listSettings } from '../help/cluster-settings.ts'
import { type RunFlags, startRun } from '../running/command-run.ts'
import { pluginPage, profilePage } from '../help/configured-pages.ts'
import { readFactLikeCheck, factPage, factsByWord } from '../help/fact-page.ts'
import { PreflightCommand } from '../running/base-command.ts'
import { loadBuiltinPlugins } from '../plugins/builtin-plugins.ts'
import { checkIds, checkPage, nearestHint, noSuchCheck } from '../help/check-page.ts'
import { explainedPage, explainedWords } from '../help/explained-pages.ts'
import { gradePage, listTopics, manualPage, readManualFile } from '../help/manual.ts'
import { configFlags, connectionFlags } from '../flags/flags.ts'
import { standardStreams } from '../output/streams.ts'
import { prepare } from '../plugins/prepare.ts'

export default class Explain extends PreflightCommand {
  static override summary = 'Print a guide, or explain a check or an error code.'
  static override description =
    'It also explains plugins, profiles, facts and states. The topics are the pages of the manual, such as get-started, troubleshooting and configuration, and its example files. For the table of contents, leave out the argument.\n\nexplain settings lists the settings of the nodes, with the names that custom checks use. It reads the cluster that check would read.'
  static override args = {
    word: Args.string({
      ignoreStdin: true,
      description: 'a check, a plugin, a profile, facts.NAME, an error code, a state, a topic, or settings',
    }),
  }
  static override flags = {
    ...configFlags,
    ...connectionFlags,
    from: Flags.string({
      description: 'for a fact: print its value in this saved snapshot as JSON',
      helpValue: 'FILE',
    }),
  }
  static override examples = [
    '<%= config.bin %> explain get-started',
    '<%= config.bin %> explain RP4001',
    '<%= config.bin %> explain health/metadata-quorum',
    '<%= config.bin %> explain pre-deploy',
    '<%= config.bin %> explain grade',
    '<%= config.bin %> explain settings -s http://10.0.0.1:5122',
    '<%= config.bin %> explain facts.services --from snapshot.json',
  ]

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(Explain)
    const { word } = args
    if (word === undefined) {
      if (flags.from !== undefined)
        throw new PreflightError('RP1007', '--from needs a fact, such as facts.services.')
      return printPage(await manualPage('index.md'))
    }
    if (flags.from !== undefined) return this.printFact(word, flags.from, flags)
    if (word === 'settings') return this.printSettings(flags)
    const path = (await listTopics()).get(word.toLowerCase())
    if (path === undefined)
      return printPage((await builtinPage(word)) ?? (await this.configuredPage(word, flags)))
    if (path === `reference/${word.toLowerCase()}.md`) return printPage(await manualPage(path))
    if (path.endsWith('.md'))
      return printPage(`${await this.namesakePage(word, flags)}\n\n${await manualPage(path)}`)
    process.stdout.write(await readManualFile(path))
  }

  /** The page of a profile or plugin with the name of a topic, such as `upgrade`. A broken configuration must not hide the manual. */
  private async namesakePage(word: string, flags: ConfigFlags): Promise<string> {
    try {
      return await this.configuredPage(word, flags)
    } catch (error) {
      if (PreflightError.is(error)) return ''
      throw error
    }
  }

  /** The pages that depend on the configuration. */
  private async configuredPage(word: string, flags: ConfigFlags): Promise<string> {
    const loaded = await this.readConfig(flags)
    const profiles = profileNames(loaded.config)
    const settings = this.settingsFrom(loaded, flags, profiles.includes(word) ? word : undefined)
    const { plugins: configured, plan } = await prepare(loaded, settings)
    const plugins = [...configured, ...(await loadBuiltinPlugins())]
    const plugin = plugins.find(({ namespace }) => namespace === word)
    const pages = [
      ...(profiles.includes(word) ? [profilePage(settings, plan, configured)] : []),
      ...(plugin === undefined ? [] : [pluginPage(plugin)]),
    ]
    if (pages.length > 0) return pages.join('\n\n')
    const facts = factsByWord(configured)
    const fact = facts.get(word)
    const page = fact === undefined ? await checkPage(plugins, word) : await factPage(word, fact)
    if (page !== null) return page
    const names = [...profiles, ...plugins.map(({ namespace }) => namespace), ...facts.keys()]
    const all = [
      ...(await listTopics()).keys(),
      'grade',
      'settings',
      ...explainedWords,
      ...checkIds(plugins),
      ...names,
    ]
    throw word.includes('/') ? noSuchCheck(word, all) : nothingToExplain(word, all)
  }

  private async printSettings(flags: RunFlags): Promise<void> {
    const settings = await withLocalNode(this.settingsFrom(await this.readConfig(flags), flags))
    if (settings.addresses.length === 0 && settings.adminUrl !== null && !settings.usesKubernetes)
      throw new PreflightError(
        'RP1007',
        'The Admin API does not show settings. Pass the address of a node with -s.',
      )
    using run = startRun(flags, settings, { prepared: null })
    await using source = await run.open()
    const { lines, gaps } = listSettings(
      await source.collect({ needs: new Set([allSettings.id]), signal: run.signal }),
    )
    run.progress.done()
    for (const gap of gaps) process.stderr.write(`${printable(gap)}\n`)
    if (lines.length === 0) process.exitCode = exitCodes.inconclusive
    else process.stdout.write(`${lines.map(printable).join('\n')}\n`)
  }

  /** What is unavailable goes to stderr, so that stdout stays JSON. Without any value, the result is inconclusive. */
  private async printFact(word: string, file: string, flags: ConfigFlags): Promise<void> {
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFrom(loaded, flags)
    const facts = factsByWord((await prepare(loaded, settings)).plugins)
    const fact = facts.get(word)
    if (fact === undefined)
      throw new PreflightError(
        'RP1007',
        `--from needs a fact, such as facts.services. There is no fact "${word}".${nearestHint(word, [...facts.keys()])}`,
      )
    const source = withSettings(recordedSource(await readRecording(file)), settings)
    const snapshot = await source.collect({ needs: new Set([fact.id]), signal: new AbortController().signal })
    const { value, gaps } = readFactLikeCheck(snapshot, fact)
    for (const gap of gaps) process.stderr.write(`${printable(gap)}\n`)
    if (value === undefined) process.exitCode = exitCodes.inconclusive
    else process.stdout.write(json(value))
  }
}

interface ConfigFlags {
  readonly config?: string | undefined
}

/** The pages that are also shown if the configuration is broken; null for other words. */
const builtinPage = async (word: string): Promise<string | null> => {
  const lowercase = word.toLowerCase()
  const known = explainedWords.find((each) => each.toLowerCase() === lowercase)
  if (known !== undefined) {
    // `provisioning` is both a state and a plugin.
    const plugin = (await loadBuiltinPlugins()).find(({ namespace }) => namespace === known)
    return `${await explainedPage(known)}${plugin === undefined ? '' : `\n\n${pluginPage(plugin)}`}`
  }
  if (lowercase === 'grade') return gradePage()
  if (/^rp\d/i.test(word)) throw nothingToExplain(word, explainedWords)
  return null
}

const printPage = async (page: string): Promise<void> => {
  const { manualPretty } = await import('@restate-preflight/reporters/manual')
  process.stdout.write(manualPretty(page, standardStreams().stdout))
}

const nothingToExplain = (word: string, known: readonly string[]): PreflightError =>
  new PreflightError('RP1009', `There is no page for "${word}".${nearestHint(word, known)}`, { target: word })
