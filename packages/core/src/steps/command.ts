/**
 * Commands in advice, as data until they are printed.
 * @packageDocumentation
 */

import { shellWord } from './shell-word.ts'

/** A program with its arguments. They are quoted when the command is printed. `<NODE>` stands for a value that the operator inserts. */
export interface Command<Args extends readonly string[] = readonly string[]> {
  readonly program: string
  readonly args: Args
  /** The command whose output is piped into this one. Its arguments are not filled in from a message. */
  readonly input?: Command
  /** The file that it reads as its standard input. */
  readonly inputFile?: string
  /** The file that its standard output replaces. */
  readonly outputFile?: string
}

/** A command of Restate's CLI. Reports add the URL of the Admin API. */
export const restate = <const Args extends readonly string[]>(...args: Args): Command<Args> => ({
  program: 'restate',
  args,
})

/** A `restatectl` command. Reports add the address of the cluster, and adapt the command to its version. */
export const restatectl = <const Args extends readonly string[]>(...args: Args): Command<Args> => ({
  program: 'restatectl',
  args,
})

/** A `restate-preflight` command. Reports add the flags with which the user selected the cluster. */
export const preflight = <const Args extends readonly string[]>(...args: Args): Command<Args> => ({
  program: 'restate-preflight',
  args,
})

/** A `kubectl` command. Reports add the namespace and the context of the cluster. */
export const kubectl = <const Args extends readonly string[]>(...args: Args): Command<Args> => ({
  program: 'kubectl',
  args,
})

/** A command as it is typed into a shell. */
export const commandText = ({ program, args, input, ...files }: Command): string =>
  `${input === undefined ? '' : `${commandText(input)} | `}${[program, ...args].map(argumentText).join(' ')}${redirectionText(files)}`

/** The end of a command that reads or writes a file: ` > calls.txt`. */
export const redirectionText = ({
  inputFile,
  outputFile,
}: Pick<Command, 'inputFile' | 'outputFile'>): string =>
  (inputFile === undefined ? '' : ` < ${shellWord(inputFile)}`) +
  (outputFile === undefined ? '' : ` > ${shellWord(outputFile)}`)

/** Whether an argument is text from a registration, in which nothing is a placeholder. */
export const isLiteral = (argument: string): boolean => argument.startsWith('--metadata=')

/** Placeholders are not quoted, and neither is `=`. Double quotes keep SQL readable. */
const argumentText = (argument: string): string => {
  const rest = argument.replaceAll(
    isLiteral(argument) ? '=' : /<[A-Z][A-Z0-9_-]*>|\{[A-Za-z][A-Za-z0-9]*\}|=/g,
    'x',
  )
  if (shellWord(rest) === rest) return argument
  return argument.includes("'") && !/["$`\\!]/.test(argument) ? `"${argument}"` : shellWord(argument)
}
