import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Message } from '@restate-preflight/core'
import { listTemplates } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { loadBuiltinPlugins } from '../src/plugins/builtin-plugins.ts'

/** The messages that warn against a restart without forbidding all restarts, and why. */
const exceptions: Readonly<Record<string, string>> = {
  'consistency/cache-matches-store not-fetched-yet': 'Each write looks like this until the nodes ask for it.',
  'consistency/features-kept features-at-risk': 'The repair is to stop or upgrade the old servers.',
  'consistency/leader-in-replica-set leader-outside':
    'It is about one node. can-i waits until another can lead.',
  'consistency/members-match-nodes-config not-in-nodes-config':
    'It is about one member. can-i counts the votes.',
  'consistency/metadata-not-edited unknown-change': 'A newer Restate may have made it during its upgrade.',
  'consistency/reconfiguration-ends reconfiguration-stuck':
    'It is about the current replicas, which can-i counts.',
  'consistency/removed-nodes-unused in-metadata-store': 'can-i counts the removed member as down.',
  'health/certificates-valid not-valid': 'No state is lost, and can-i counts on no node that it cannot read.',
  'health/certificates-valid other-host': 'The repair can be a restart with another address.',
  'health/clocks-agree clock-differs': 'can-i has the rule node-disputed.',
  'health/log-servers-reached link-broken': 'can-i has the rule connection-broken.',
  'health/log-storage-intact data-loss':
    'can-i counts the remaining copies, and has the rule node-would-exit.',
  'health/metadata-path external-store-silent': 'can-i has the rule metadata-store-silent.',
  'health/metadata-writes-accepted store-unhealthy': 'can-i has the rule metadata-writes-refused.',
  'health/metadata-writes-accepted writes-refused': 'can-i has the rule metadata-writes-refused.',
  'health/node-alive hung': 'The repair is a restart.',
  'health/node-alive no-answer': 'can-i counts the node as down.',
  'health/one-metadata-leader two-leaders': 'The backup that it asks for, and the repair, both stop members.',
  'health/replicas-intact replica-broken': 'can-i does not count a broken replica.',
  'health/snapshots-taken ahead-of-log': 'can-i has the rule snapshots-ahead.',
  'health/storage-not-stalled background-errors': 'The repair is a restart, once the disk works.',
  'health/survives-node-loss connection': 'can-i has the rule connection-broken.',
  'provisioning/auto-provision-limited several': 'The repair is a restart with another setting.',
  'provisioning/log-provider-replicated not-replicated': 'can-i knows which node has each local segment.',
  'provisioning/provisioning-complete keys-lost': 'cache-ahead forbids restarts while a node has the key.',
  'services/deployments-answer silent': 'It is about the processes of a service.',
  'services/protocol-supported deprecated': 'It is about the processes of a service.',
}

const warning = new RegExp(
  [
    String.raw`\bnot (?:restart|stop) `,
    String.raw`\bkeep [\w {}|]+ running`,
    String.raw`\bbefore (?:you restart|any node restarts)`,
    String.raw`\b(?:a restart|restarts?,?|next restart|starts?) (?:\S+ ){0,6}(?:can|may|cannot|does not|lose|loses) (?:\S+ ){0,6}(?:lose|join|start|exit|break|hang)`,
    String.raw`(?:lost|hidden) [^.]*\brestarts`,
  ].join('|'),
  'i',
)

/** The steps that a check chooses while it runs are not in its message, but its page describes them. */
const readSection = (check: string, message: string): string => {
  const name = check.split('/')[1]
  const [page = ''] = globSync(join(import.meta.dirname, `../../../plugins/*/src/checks/${name}/${name}.md`))
  const sections = readFileSync(page, 'utf8').split(/^(?=##)/m)
  const own = sections.filter((section) => section.split('\n')[0]?.split(/[ ,]+/).includes(message))
  return own.join(' ').replaceAll(/\s+/g, ' ')
}

const messages = (await loadBuiltinPlugins())
  .flatMap(({ checks }) => checks)
  .flatMap(({ id, messages }) =>
    Object.entries<Message>(messages).map(([name, message]) => ({
      name: `${id} ${name}`,
      message,
      texts: [...listTemplates(message), readSection(id, name)],
    })),
  )

it('forbids restarts with each message that warns against them, or states why not', () => {
  const warned = messages.filter(({ texts }) => texts.some((text) => warning.test(text)))
  const allowing = warned.filter(({ message }) => !message.keepNodesRunning)
  expect(allowing.map(({ name }) => name).toSorted()).toEqual(Object.keys(exceptions).toSorted())
})

it('says "Do not restart any node" in exactly the messages that forbid it', () => {
  const saying = messages.filter(({ message }) =>
    listTemplates(message).some((text) => text.startsWith('Do not restart any node')),
  )
  expect(saying).toEqual(messages.filter(({ message }) => message.keepNodesRunning))
  expect(saying.length).toBeGreaterThan(20)
})
