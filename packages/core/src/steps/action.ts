/**
 * What to do about a problem, as data.
 * @packageDocumentation
 */

import { type Command, commandText } from './command.ts'

/** A step that solves a problem: a sentence, and the command for it, if there is one. */
export interface Action {
  readonly text: string
  readonly command?: string
  /** Whether it is an alternative or a last resort. The terminal output of `check` and `verify` shows it only with `-v`. */
  readonly optional?: boolean
  /** Set if it only decides whether the next step is safe. Where there is room for one step, both are shown. */
  readonly isPrecondition?: true
}

/** A step before its command is printed. A command that is a string is printed as it is. */
export interface ActionDraft {
  readonly text: string
  readonly command?: Command | string
  /** Whether it is an alternative or a last resort. The terminal output of `check` and `verify` shows it only with `-v`. */
  readonly optional?: boolean
  /** Set if it only decides whether the next step is safe. */
  readonly isPrecondition?: true
  /** What the text asks to do with the servers of nodes. In Kubernetes, reports add the `kubectl` commands for it. */
  readonly tasks?: readonly ServerTask[]
  /** The nodes of `tasks`: a placeholder such as `{node}`, or a node key. Default: the operator chooses. */
  readonly on?: string
  /**
   * Whether the step can destroy data or prevent a repair if the finding is wrong, or makes sense only after such a step. It is then given
   * only for a confirmed finding, while no node has just started and the replicas agree about the data.
   */
  readonly dangerous?: boolean
  /** The metadata key that the command writes. A report has at most one such step for a key. */
  readonly writes?: string
}

/** `inspect`: check the disk, the volumes or the limits. `configure`: change a setting, and restart. `stop`: anything else that ends the process. */
export const serverTasks = ['start', 'inspect', 'read-log', 'restart', 'configure', 'stop'] as const

/** Something to do with the server of a node, for which the command depends on where it runs. */
export type ServerTask = (typeof serverTasks)[number]

/** A step as authors write it. A text alone has no command. */
export type ActionText = string | ActionDraft

/** A step in its long form. */
export const draftOf = (step: ActionText): ActionDraft => (typeof step === 'string' ? { text: step } : step)

/** Reports and files have only the text of a command, so its data is kept in a property that is not enumerable. */
const data = Symbol.for('restate-preflight.command')

/** A step that a check can still pass on as a part of its fix. Printed reports do not have the mark. */
export type MarkedAction = Action & Pick<ActionDraft, 'dangerous'>

/** A step with its command printed. `commandOf` returns the data of the command. */
export const toAction = (step: ActionText): MarkedAction => {
  if (typeof step === 'string') return { text: step }
  const words = {
    text: step.text,
    ...(step.optional === true && { optional: true }),
    ...(step.isPrecondition && { isPrecondition: true as const }),
    ...(step.dangerous === true && { dangerous: true }),
  }
  const command = commandOf(step)
  if (command === undefined) return words
  if (typeof command === 'string') return { ...words, command }
  return Object.defineProperty({ ...words, command: commandText(command) }, data, { value: command })
}

/** The command of a step: as data, or as a string if it was written as one or read from a file. */
export const commandOf = (
  action: ActionDraft & { readonly [data]?: Command },
): Command | string | undefined => action[data] ?? action.command

/** The first steps, and a note if there are more. Only for steps that do not depend on each other. */
export const firstSteps = (steps: readonly Action[], max: number): readonly Action[] =>
  steps.length <= max
    ? steps
    : [
        ...steps.slice(0, max),
        { text: `Only ${max} of ${steps.length} steps are shown. The JSON report has all.` },
      ]

/** A step in one line of text, with the command in backticks. */
export const actionText = ({ text, command }: Action): string =>
  command === undefined ? text : `${text} \`${command}\``
