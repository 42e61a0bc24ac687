import type { Command } from '@oclif/core/command'
import { CommandHelp, Help, normalizeArgv } from '@oclif/core/help'
import { capitalized } from '@restate-preflight/core/host'
import { advanced } from '../flags/flags.ts'
import { commandGroups, firstExamples, firstTasks } from './tasks.ts'

/** What the commands take after `--`. */
const trailing: Readonly<Record<string, string>> = { gate: '[-- COMMAND]', verify: '[-- COMMAND]' }

const firstSections = ['EXAMPLES', 'USAGE', 'DESCRIPTION']

/** The help of a command: examples first, and advanced flags last. */
class ExamplesFirst extends CommandHelp {
  protected override sections(): ReturnType<CommandHelp['sections']> {
    const all = super.sections()
    return [
      ...firstSections.flatMap((first) => all.filter(({ header }) => header === first)),
      ...all.filter(({ header }) => !firstSections.includes(header)),
    ]
  }

  /** oclif needs four lines for an example with a description. */
  protected override examples(examples: Command.Example[] = []): string {
    return examples
      .flatMap((example) =>
        typeof example === 'string'
          ? `$ ${example}`
          : [
              ...this.wrap(example.description, 4)
                .split('\n')
                .map((line) => `# ${line}`),
              `$ ${example.command}`,
            ],
      )
      .map((line) => continued(this.render(line), this.opts.maxWidth - this.indentSpacing))
      .join('\n')
  }

  /** oclif would repeat the summary. */
  protected override description(): string | undefined {
    return this.command.description && this.wrap(this.command.description)
  }

  protected override groupFlags(flags: Command.Flag.Any[]): ReturnType<CommandHelp['groupFlags']> {
    const { mainFlags, flagGroups } = super.groupFlags(flags)
    const { [advanced]: rare, ...usual } = flagGroups
    return { mainFlags, flagGroups: rare === undefined ? usual : { ...usual, [advanced]: rare } }
  }

  /** oclif would repeat every flag in the usage line. */
  protected override defaultUsage(): string {
    const { id, args, flags, strict } = this.command
    const shown = Object.values(flags).filter(({ hidden }) => hidden !== true)
    return [
      id,
      ...Object.values(args).flatMap((arg) =>
        arg.hidden === true ? [] : this.arg({ ...arg, name: arg.name + (strict === false ? '...' : '') }),
      ),
      ...shown.filter(({ required }) => required).map(labelOf),
      shown.length === 0 ? [] : '[FLAGS]',
      trailing[id] ?? [],
    ]
      .flat()
      .join(' ')
  }
}

/** The help of oclif, with the commands grouped by task. */
export class TaskHelp extends Help {
  protected override CommandHelpClass: typeof CommandHelp = ExamplesFirst

  /** The screen of the bare command. */
  private showWelcome(): void {
    const { bin } = this.config
    this.print(
      'Checks a Restate cluster, and whether a change to it is safe.',
      ...firstTasks.map(([question, words]) => this.section(question, `$ ${bin} ${words}`)),
      this.list('To reach a cluster on another machine, add one of these:', [
        ['--admin-url http://HOST:9070', 'the Admin API, which is enough for services'],
        ['--address HOST:5122', 'any node, on the port that restatectl uses'],
        ['--namespace NAME', 'the pods in Kubernetes'],
      ]),
      `All commands: ${bin} --help`,
    )
  }

  override async showHelp(argv: string[]): Promise<void> {
    if (argv.length === 0) return this.showWelcome()
    const [id = '-'] = normalizeArgv(this.config, argv)
    const isKnown =
      id.startsWith('-') || (this.config.findCommand(id) ?? this.config.findTopic(id)) !== undefined
    if (!isKnown) await this.config.runHook('command_not_found', { id })
    return super.showHelp(argv)
  }

  /** oclif would list a command with commands below it twice, and leave those out. */
  override showCommandHelp(command: Command.Loadable): Promise<void> {
    const below = this.sortedCommands.filter(({ id }) => id.startsWith(`${command.id}:`))
    const rows = below.map(({ id, summary = '' }) => [id.replaceAll(':', ' '), summary] as const)
    this.print(
      this.wrap(command.summary ?? ''),
      this.formatCommand({ ...command }),
      ...(rows.length === 0 ? [] : [this.list('COMMANDS', rows)]),
    )
    return Promise.resolve()
  }

  protected override showRootHelp(): Promise<void> {
    const { bin } = this.config
    const width = Math.max(
      ...Object.values(commandGroups)
        .flat()
        .map(({ length }) => length),
    )
    const summaryOf = (name: string): string =>
      this.config.commands.find(({ id, hidden }) => id === name && !hidden)?.summary ??
      `${capitalized(this.config.findTopic(name)?.description ?? '')}.`
    this.print(
      this.wrap(String(this.config.pjson['description'])),
      this.section('EXAMPLES', firstExamples.map((words) => `$ ${bin} ${words}`).join('\n')),
      this.section('USAGE', `$ ${bin} COMMAND [FLAGS]`),
      ...Object.entries(commandGroups).map(([task, names]) =>
        this.list(
          task,
          names.map((name) => [name.padEnd(width), summaryOf(name)]),
        ),
      ),
      `Flags and examples: ${bin} COMMAND --help\nManual: ${bin} explain`,
    )
    return Promise.resolve()
  }

  /** The list of oclif needs three lines for every row as soon as one label is long. Here, only that label gets its own line. */
  private list(title: string, rows: readonly (readonly [label: string, text: string])[]): string {
    const width =
      Math.max(...rows.map(([{ length }]) => length).filter((length) => length <= maxLabelWidth)) + 2
    const lines = rows.map(([label, text]) => {
      const body = this.indent(this.wrap(text, width + this.indentSpacing), width)
      return label.length > maxLabelWidth ? `${label}\n${body}` : label + body.slice(label.length)
    })
    return this.section(title, lines.join('\n'))
  }

  private print(...blocks: readonly string[]): void {
    this.log(blocks.join('\n\n'))
  }
}

const maxLabelWidth = 28

/** Breaks a long command before a flag or `--`, so that it can still be copied. */
const continued = (line: string, width: number): string => {
  if (line.length <= width) return line
  const beforeFlag = line.lastIndexOf(' -', width - 2)
  const at = beforeFlag > 4 ? beforeFlag : line.lastIndexOf(' ', width - 2)
  return at <= 4 ? line : `${line.slice(0, at)} \\\n${continued(`   ${line.slice(at)}`, width)}`
}

const labelOf = (flag: Command.Flag.Cached): string => {
  const long =
    flag.type === 'option'
      ? `--${flag.name} ${String(flag.helpValue)}`
      : `--${flag.allowNo ? '[no-]' : ''}${flag.name}`
  return flag.char === undefined ? long : `-${flag.char}, ${long}`
}
