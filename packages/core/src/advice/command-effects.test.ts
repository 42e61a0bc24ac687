import { expect, it } from 'vitest'
import { isWrite, listEffects } from './command-effects.ts'
import { preflight, restatectl } from '../steps/command.ts'

it.each([
  ['restatectl ms remove-node N3', ['membership']],
  ['restatectl ms rm N3', ['unknown']],
  ['restatectl nodes rm --nodes N3', ['unknown']],
  ['restatectl logs forced-seal 0 7', ['unknown']],
  ['restatectl partitions reconfigure 0 --replicas N1', ['unknown']],
  ['restatectl replicated-loglet repair 0_1', ['unknown']],
  ['restatectl nodes list && restatectl nodes remove --nodes N3', ['nothing', 'membership']],
  ['restatectl status;restatectl config set --log-replication 1', ['nothing', 'replication']],
  ['echo "$(restatectl logs trim 0 --trim-point 9)"', ['logs']],
  ["ssh n1 '/usr/bin/restatectl nodes \\\n remove --nodes N3'", ['membership']],
  ['kubectl exec restate-0 -- restatectl -s http://n1:5122 --yes nodes remove', ['membership']],
  ['restatectl partitions placement unfreeze 0 --reason show', ['placement']],
  ['restatectl snapshots create -t', ['logs']],
  ['restatectl snapshots create-snapshot 0 -yt', ['logs']],
  ['restatectl snapshots create --trim-log', ['logs']],
  ['restatectl snapshots create --tls-ca ca.pem', ['files']],
  ['restatectl --address http://n1:5122 ms ls | grep Member', ['nothing']],
  ['restatectl nodes remove --help', ['nothing']],
  ['restate deployments list', []],
])('knows what `%s` changes', (command, changes) => {
  expect(listEffects({ text: '', command }).map((effect) => effect.changes)).toEqual(changes)
})

it('sees a write in any stage of a pipeline', () => {
  const command = { program: 'tee', args: ['out.txt'], input: restatectl('nodes', 'remove') }
  expect(isWrite({ text: '', command })).toBe(true)
})

it('takes the name of an output format for no command', () => {
  const command = preflight('metadata', 'get', 'nodes_config', '-o', 'restatectl', '--no-redact')
  expect(isWrite({ text: '', command })).toBe(false)
})
