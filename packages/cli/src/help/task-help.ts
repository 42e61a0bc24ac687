import type { Command } from '@oclif/core/command'
import { CommandHelp, Help } from '@oclif/core/help'
import { capitalized } from '@restate-preflight/core/host'
import { advanced } from '../flags/flags.ts'
import { type QuestionHelp, questionIn, questions } from './questions.ts'
import { commandGroups, firstExamples, firstTasks } from './tasks.ts'

const exitCodes = 'can-i changes nothing. Exit codes: 0 yes, 3 unknown, 4 not now, 5 no.'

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

/** The help of oclif, with the commands grouped by task and a page for each question of `can-i`. */
export class TaskHelp extends Help {
  protected override CommandHelpClass: typeof CommandHelp = ExamplesFirst

  /** The screen of the bare command. */
  showWelcome(): void {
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
    if (argv.find((word) => !word.startsWith('-')) !== 'can-i') return super.showHelp(argv)
    const command = this.config.findCommand('can-i', { must: true })
    const question = questionIn(argv)
    if (question === undefined) this.showQuestions(command)
    else this.showQuestion(command, question)
  }

  protected override showRootHelp(): Promise<void> {
    const { bin } = this.config
    const width = Math.max(
      ...Object.values(commandGroups)
        .flat()
        .map(({ length }) => length),
    )
    const summaryOf = (name: string): string =>
      this.config.findCommand(name)?.summary ??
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

  private showQuestions(command: Command.Loadable): void {
    const { bin } = this.config
    const shared = Object.values(command.flags).filter(
      ({ name }) => !questions.some(({ flags }) => flags.includes(name)),
    )
    const rowsOf = (flags: typeof shared) =>
      flags.map((flag) => [labelOf(flag), flag.description ?? ''] as const)
    this.print(
      this.wrap(command.summary ?? ''),
      this.section(
        'EXAMPLES',
        questions.map(({ name, examples }) => `$ ${bin} can-i ${name} ${examples[0]}`).join('\n'),
      ),
      this.section('USAGE', `$ ${bin} can-i QUESTION [FLAGS]`),
      this.list(
        'QUESTIONS',
        questions.map(({ name, operands, summary }) => [`${name} ${operands}`, summary]),
      ),
      this.list('FLAGS OF ALL QUESTIONS', rowsOf(shared.filter(({ helpGroup }) => helpGroup !== advanced))),
      this.list(`${advanced} FLAGS`, rowsOf(shared.filter(({ helpGroup }) => helpGroup === advanced))),
      `${exitCodes}\nMore flags and examples: ${bin} can-i QUESTION --help`,
    )
  }

  private showQuestion(command: Command.Loadable, question: QuestionHelp): void {
    const { bin } = this.config
    const { name, operands, summary, examples } = question
    const start = `$ ${bin} can-i ${name}`
    const flags = [...question.connection, ...question.flags, 'output'].flatMap(
      (flag) => command.flags[flag] ?? [],
    )
    this.print(
      summary,
      this.section('EXAMPLES', examples.map((words) => `${start} ${words}`).join('\n')),
      this.section('USAGE', `${start} ${operands} [FLAGS]`),
      this.list(
        'FLAGS',
        flags.map((flag) => [labelOf(flag), descriptionFor(name, flag)]),
      ),
      `${exitCodes}\nFlags of all questions: ${bin} can-i --help`,
    )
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

/** Of `for register: a consequence; for configure: a key`, the part about one question. */
const descriptionFor = (question: string, { description = '' }: Command.Flag.Cached): string =>
  new RegExp(`for [a-z ]*${question}[a-z ]*: (.*?)(?:; for |$)`).exec(description)?.[1] ?? description
