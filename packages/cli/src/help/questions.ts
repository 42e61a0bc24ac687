import { registerFlags, removalFlags } from '../flags/deployment-flags.ts'
import { configureFlags } from '../flags/configure-flags.ts'

/** The help for a question of `can-i`. */
export interface QuestionHelp {
  readonly name: string
  readonly operands: string
  readonly summary: string
  /** The flags that not every question takes. */
  readonly flags: readonly string[]
  /** The flags with which the cluster is usually named. */
  readonly connection: readonly string[]
  /** The words after the name. */
  readonly examples: readonly string[]
}

const nodeFlags = ['zone', 'kube-node', 'max', 'wait', 'from']
const aboutNodes = { operands: 'NODE…', flags: nodeFlags, connection: ['address', 'namespace'] }

export const questions: readonly QuestionHelp[] = [
  {
    name: 'register',
    operands: 'URL|ARN',
    summary: 'Check that a deployment breaks no calls.',
    flags: [...Object.keys(registerFlags), 'wait'],
    connection: ['admin-url'],
    examples: ['http://cart-v8:9080', 'http://cart:9080 --force --manifest http://localhost:9081'],
  },
  {
    name: 'remove deployment',
    operands: 'ID|URL',
    summary: 'Check that no call needs a deployment.',
    flags: [...Object.keys(removalFlags), 'wait'],
    connection: ['admin-url'],
    examples: ['dp_14Ls --wait 1h', '--unused'],
  },
  {
    ...aboutNodes,
    name: 'stop',
    summary: 'Check that the cluster works while nodes are down.',
    examples: ['n2', '--zone eu-west.a', '--kube-node worker-3 -n restate', '--max'],
  },
  {
    ...aboutNodes,
    name: 'restart',
    summary: 'Check that nodes can restart now.',
    flags: [...nodeFlags, 'downtime'],
    examples: ['n2 --wait 5m', 'n1 --downtime 2m'],
  },
  {
    ...aboutNodes,
    name: 'upgrade',
    summary: 'Check that nodes can change their version now.',
    flags: ['to', ...nodeFlags, 'downtime'],
    examples: ['n2 --to 1.8.1'],
  },
  {
    ...aboutNodes,
    name: 'remove',
    summary: 'Check that nodes can be removed permanently.',
    examples: ['n4', 'deployment --help'],
  },
  {
    name: 'configure',
    operands: 'FILE',
    summary: 'Check that Restate reads every setting of a file.',
    flags: [...Object.keys(configureFlags), 'accept', 'from'],
    connection: aboutNodes.connection,
    examples: ['restate.toml --server ./restate-server'],
  },
]

/** The question in the words of a command line, also if flags precede it. */
export const questionIn = (words: readonly string[]): QuestionHelp | undefined => {
  const start = words.findIndex((word) => questions.some(({ name }) => name === word))
  return start < 0 ? undefined : questions.find(({ name }) => words.slice(start).join(' ').startsWith(name))
}
