import { nearestWord } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { type Step, steps } from '@restate-preflight/maintenance'
import { configureFlags } from '../../flags/configure-flags.ts'
import { type DeploymentFlags, registerFlags, removalFlags } from '../../flags/deployment-flags.ts'

/** What the arguments of `can-i` ask about, and the words that name it. */
export type Subject = { readonly names: readonly string[] } & (
  | { readonly about: 'nodes'; readonly step: Step }
  | { readonly about: 'deployment'; readonly step: 'register' | 'remove deployment' }
  | { readonly about: 'configuration'; readonly step: 'configure' }
)

const nodeFlags = ['zone', 'kube-node', 'max', 'to', 'downtime', 'from']

/**
 * Decides whether the words are about nodes, a deployment or a configuration.
 * @throws PreflightError RP1007 for an unknown step, or a flag of another question.
 */
export const subjectOf = (words: readonly string[], flags: DeploymentFlags, hasNodes: boolean): Subject => {
  const [word = '', ...names] = words
  const deployments = word === 'remove' ? deploymentsIn(names, flags, hasNodes) : null
  const subject: Subject =
    word === 'configure'
      ? { about: 'configuration', step: word, names }
      : word === 'register'
        ? { about: 'deployment', step: word, names }
        : deployments !== null
          ? { about: 'deployment', step: 'remove deployment', names: deployments }
          : { about: 'nodes', step: stepIn(word), names }
  const foreign = [
    ...(subject.about === 'nodes' ? [] : nodeFlags.map((name) => [name, 'nodes'])),
    ...(subject.step === 'register'
      ? []
      : Object.keys(registerFlags).map((name) => [name, 'can-i register'])),
    ...(subject.step === 'remove deployment'
      ? []
      : Object.keys(removalFlags).map((name) => [name, 'can-i remove deployment'])),
    ...(subject.step === 'configure'
      ? [['wait', 'nodes and deployments']]
      : Object.keys(configureFlags).map((name) => [name, 'can-i configure'])),
  ].find(
    ([name = '']) =>
      Object.hasOwn(flags, name) && name !== 'accept' && !(word === 'configure' && name === 'from'),
  )
  if (foreign === undefined) return subject
  throw new PreflightError(
    'RP1007',
    `--${foreign[0]} is only for ${foreign[1]}, not for can-i ${subject.step}.`,
  )
}

/**
 * The deployments in the words after `remove`; null if they name nodes. A node can be named `deployment`. So this word only counts if
 * `--unused` or an ID, a URL or an ARN follows, or if there are no nodes to ask. Restate's CLI uses the plural, and a full ID needs no word.
 */
const deploymentsIn = (
  names: readonly string[],
  flags: DeploymentFlags,
  hasNodes: boolean,
): readonly string[] | null => {
  const [first = '', ...rest] = names
  if (/^dp_1[0-9A-Za-z]{22}$/.test(first)) return names
  const namesDeployment =
    flags.unused === true || !hasNodes || /^(?:dp_|arn:|https?:\/\/)/i.test(rest[0] ?? '')
  return /^deployments?$/.test(first) && namesDeployment ? rest : null
}

const stepIn = (word: string): Step => {
  const step = steps.find((each) => each === word)
  if (step !== undefined) return step
  const all = [...steps, 'register', 'configure']
  const nearest = nearestWord(word, all)
  const hint = nearest === null ? `Use one of: ${all.join(', ')}.` : `Did you mean "${nearest}"?`
  throw new PreflightError('RP1007', `Unknown step for can-i: "${word}". ${hint}`, { target: word })
}
