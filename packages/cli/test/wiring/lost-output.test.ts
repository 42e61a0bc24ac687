/** A stream stays lost for its process, so this file runs in its own. */
import { beforeEach, expect, it } from 'vitest'
import { keepStreamErrors } from '../../src/output/standard-streams.ts'
import { deploy, enterWorkspace, setClockToSnapshots } from './workspace.ts'

beforeEach(enterWorkspace)

it('does not deploy if the requested report is lost on stdout', async () => {
  setClockToSnapshots()
  keepStreamErrors()
  process.stdout.emit('error', Object.assign(new Error('write ENOSPC'), { code: 'ENOSPC' }))
  const args = 'health/node-alive --from healthy.json'
  expect((await deploy(`${args} -o json`)).ran).toEqual([])
  expect((await deploy(args)).ran).toEqual(['command'])
})
