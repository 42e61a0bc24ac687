import { nearestWord } from '@restate-preflight/config'
import { PreflightError } from '@restate-preflight/core'
import { type Step, steps } from '@restate-preflight/engine'
import { type DeploymentFlags, registerFlags, removalFlags } from './deployment-flags.ts'

/** What the arguments of `can-i` ask about, and the words that name it. */
export type Subject = { readonly names: readonly string[] } & (
  | { readonly about: 'nodes'; readonly step: Step }
  | { readonly about: 'deployment'; readonly step: 'register' | 'remove deployment' }
)

const nodeFlags = ['zone', 'kube-node', 'max', 'to', 'downtime', 'from']

/**
 * A node can be named `deployment`. So `remove deployment` is only about a deployment if `--unused` or an ID, a URL or an ARN follows, or if
 * there are no nodes to ask.
 * @throws PreflightError RP1007 for an unknown step, or a flag of another question.
 */
export const subjectOf = (words: readonly string[], flags: DeploymentFlags, hasNodes: boolean): Subject => {
  const [word = '', ...names] = words
  const [first, ...rest] = names
  const namesDeployment =
    flags.unused === true || !hasNodes || /^(?:dp_|arn:|https?:\/\/)/i.test(rest[0] ?? '')
  const subject: Subject =
    word === 'register'
      ? { about: 'deployment', step: word, names }
      : word === 'remove' && first === 'deployment' && namesDeployment
        ? { about: 'deployment', step: 'remove deployment', names: rest }
        : { about: 'nodes', step: stepIn(word), names }
  const foreign = [
    ...(subject.about === 'nodes' ? [] : nodeFlags.map((name) => [name, 'nodes'])),
    ...(subject.step === 'register'
      ? []
      : Object.keys(registerFlags).map((name) => [name, 'can-i register'])),
    ...(subject.step === 'remove deployment'
      ? []
      : Object.keys(removalFlags).map((name) => [name, 'can-i remove deployment'])),
  ].find(([name = '']) => Object.hasOwn(flags, name))
  if (foreign === undefined) return subject
  throw new PreflightError(
    'RP1007',
    `--${foreign[0]} is only for ${foreign[1]}, not for can-i ${subject.step}.`,
  )
}

const stepIn = (word: string): Step => {
  const step = steps.find((each) => each === word)
  if (step !== undefined) return step
  const all = [...steps, 'register']
  const nearest = nearestWord(word, all)
  const hint = nearest === null ? `Use one of: ${all.join(', ')}.` : `Did you mean "${nearest}"?`
  throw new PreflightError('RP1007', `Unknown step for can-i: "${word}". ${hint}`)
}
