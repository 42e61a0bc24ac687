import type { Located } from '@restate-preflight/config'
import { type Container, readServerFlags } from './command-line.ts'
import { isForServer } from './env-settings.ts'
import { at, itemsOf, type Launch, notUnderstood, openPart, type Variable } from './launch.ts'

/** The ways in which a container gets variables, apart from the texts in its `env`. */
interface Surroundings {
  /** The variables that `env` overrides. */
  readonly before: readonly Variable[]
  /** The value for `valueFrom`; undefined if it is only known at the start, and null if the variable is not set. */
  readonly referred?: (reference: Located) => string | null | undefined
}

/** Reads `env`, `command` and `args`. Helm values and a `RestateCluster` have the same keys as a container. */
export const containerLaunch = (container: Located, { before, referred }: Surroundings): Launch => {
  const own: Variable[] = []
  for (const entry of itemsOf(at(container, 'env'))) {
    const { file, line, fields } = entry
    const [key, value, reference] = [at(entry, 'name')?.text, at(entry, 'value'), at(entry, 'valueFrom')]
    const hasOtherKey = [...(fields?.keys() ?? [])].some((name) => !/^(?:name|value|valueFrom)$/.test(name))
    if (key === undefined || hasOtherKey || (value?.items ?? value?.fields) !== undefined)
      throw notUnderstood(entry, 'each entry of env needs a name, and a text as its value')
    if (isForServer(key) && value?.style === 'plain' && notText.test(value.text ?? ''))
      throw notUnderstood(
        value,
        'Kubernetes only accepts text as the value of a variable',
        'Put the value in quotes.',
      )
    const text =
      reference?.fields === undefined
        ? expanded(value?.text ?? '', [...before, ...own])
        : referred?.(reference)
    if (text !== null) own.push({ key, file, line, text: text ?? openPart })
  }
  const { entrypoint, args } = readContainerCommand(container)
  const inWord = (word: string): string => expanded(word, [...before, ...own])
  const flags = readServerFlags(
    { entrypoint: entrypoint.map(inWord), args: args.map(inWord) },
    at(container, 'args') ?? at(container, 'command') ?? container,
    'the command',
  )
  const given = [...own, ...flags.variables]
  return {
    ...flags,
    variables: [...before.filter(({ key }) => !given.some((one) => one.key === key)), ...given],
  }
}

export const readContainerCommand = (container: Located): Pick<Container, 'entrypoint' | 'args'> => {
  const words = (key: string): readonly string[] => itemsOf(at(container, key)).map(({ text = '' }) => text)
  return { entrypoint: words('command'), args: words('args') }
}

/** The variables that a chart or an operator sets, without the empty ones. */
export const presetVariables = (
  values: Readonly<Record<string, Located | undefined>>,
): readonly Variable[] => {
  const variables: Variable[] = []
  for (const [key, value] of Object.entries(values))
    if (value?.text)
      variables.push({ key, file: value.file, line: value.line, text: expanded(value.text, variables) })
  return variables
}

/** Booleans and numbers of YAML 1.1. */
const notText = /^(?:true|false|yes|no|on|off|y|n|[-+]?\d[\d_]*(?:\.\d*)?(?:e[-+]?\d+)?|0x[\da-f]+)$/i

/** Kubernetes replaces `$(NAME)` only by an earlier variable, or by the address of a Service. */
const expanded = (text: string, earlier: readonly Variable[]): string =>
  text.replaceAll(/\$\$|\$\(([\w.-]+)\)/g, (whole, name?: string) =>
    name === undefined
      ? '$'
      : (earlier.findLast(({ key }) => key === name)?.text ??
        (/_SERVICE_(?:HOST|PORT)/.test(name) ? openPart : whole)),
  )
