/**
 * The texts of findings, and their placeholders.
 * @packageDocumentation
 */

import type { Action, ActionText } from '../steps/action.ts'
import type { Command } from '../steps/command.ts'

/**
 * The texts of a finding. `{name}` is a placeholder, for which the check must provide a value; the compiler verifies it. Findings with the
 * same message are merged into one text with all their values, so words that depend on the number have two forms:
 * `{partition|Partition|Partitions} {partition} {partition|has|have} no leader`.
 */
export interface Message {
  /** What is wrong, as a title. */
  readonly summary: string
  /** What was found, in sentences. */
  readonly details?: string
  /** What it means for the users of the cluster. */
  readonly impact?: string
  /**
   * For checks of services: what no longer works, as a clause such as `all calls to {service} fail`. If the finding is high or critical, this
   * and `impact` open the report.
   */
  readonly outage?: string
  /** How to fix it, in steps. */
  readonly fix?: readonly ActionText[]
  /** Whether a node that stops now may not start again, or lose data that only it has. `can-i` then answers no, or not now while dangerous steps are withheld. */
  readonly keepNodesRunning?: true
  /**
   * Whether the cluster cannot settle while this lasts. The findings of `transitional` checks then follow from it, and so do findings about
   * its nodes that can be transient.
   */
  readonly unsettles?: true
  /** Whether it announces a failure. From medium severity, `serve` then alerts about it even if the gate passes. */
  readonly warnsEarly?: true
  /** Whether it rests on calls that Restate deletes after some time, so that its end does not show a repair. */
  readonly canExpire?: true
  /** Whether it leaves open if calls work. A run that it does not fail is then inconclusive. */
  readonly isInconclusive?: true
}

/** The texts of a finding, with all values. */
export interface FindingText {
  readonly summary: string
  readonly details: string
  readonly impact: string
  readonly actions: readonly Action[]
}

/** The value of a placeholder. A list contains the IDs or texts of one target. */
export type MessageValue = string | number | readonly string[]

type PlaceholderName<Placeholder extends string> = Placeholder extends `${infer Name}|${string}`
  ? Name
  : Placeholder

type PlaceholdersOf<Text> = Text extends `${string}{${infer Placeholder}}${infer Rest}`
  ? PlaceholderName<Placeholder> | PlaceholdersOf<Rest>
  : never

type WordsOf<Given> = Given extends Command<infer Args> ? Args[number] : Given

type TextsOf<M extends Message> =
  | M[keyof M & ('summary' | 'details' | 'impact' | 'outage')]
  | (M['fix'] extends readonly (infer Step)[]
      ? Step extends { readonly text: string }
        ? Step['text'] | Step[keyof Step & 'on'] | WordsOf<Step[keyof Step & 'command']>
        : Step
      : never)

/** The values for the placeholders of a message. */
export type MessageData<M extends Message> = { readonly [Name in PlaceholdersOf<TextsOf<M>>]: MessageValue }

/** `{node}`, or `{node|is|are}`. */
export const placeholder = /\{([A-Za-z][A-Za-z0-9]*)(?:\|([^{}|]*)\|([^{}|]*))?\}/g

/** The names of the placeholders in a text, in their order. */
export const placeholdersIn = (text: string): readonly string[] =>
  [...text.matchAll(placeholder)].map(([, name = '']) => name)

/** All texts of a message, as templates. */
export const listTemplates = ({
  summary,
  details = '',
  impact = '',
  fix = [],
}: Message): readonly string[] => [
  summary,
  details,
  impact,
  ...fix.flatMap((step) =>
    typeof step === 'string'
      ? [step]
      : [step.text, ...listCommandTemplates(step.on), ...listCommandTemplates(step.command)],
  ),
]

/** The templates in a command. */
export const listCommandTemplates = (command: Command | string = ''): readonly string[] =>
  typeof command === 'string' ? [command] : command.args

/** A text with the placeholders of a single target, for reference pages. */
export const inSingular = (text: string): string =>
  text.replaceAll(placeholder, (found: string, _: string, one: string | undefined) => one ?? found)
