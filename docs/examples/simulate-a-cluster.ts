import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { simulate } from 'restate-preflight/testkit/simulation'

await using cluster = await simulate({ nodes: 3, seed: 7 })
const show = async (when: string): Promise<void> => {
  const args = ['restate-preflight', 'status', '-s', cluster.node('n1').address, '-o', 'json']
  const { stdout } = await promisify(execFile)('npx', args)
  const status = JSON.parse(stdout) as { cluster: { lifecycle: { state: string } } }
  console.log(`${when}: ${status.cluster.lifecycle.state}`)
}

await show('at first')
await cluster.kill('n3')
await cluster.advance(10_000) // advances the cluster's clock, without waiting
await show('10 s after n3 was killed')
await cluster.run([{ do: 'start', node: 'n3' }, { do: 'settle' }])
await show('once it is back')
