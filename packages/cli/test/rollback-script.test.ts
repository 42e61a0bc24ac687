import { spawnSync } from 'node:child_process'
import { planRollback } from '@restate-preflight/core/helpers'
import { first, second } from '@restate-preflight/testkit/traffic'
import { expect, it } from 'vitest'
import { completeCommand } from '../src/advice/same-cluster.ts'
import { rollbackScript } from '../src/verify/rollback-script.ts'

type Question = Parameters<typeof planRollback>[0]

const scriptFor = (
  changes: Partial<Question>,
  to: Parameters<typeof completeCommand>[1] = { flags: {} },
): string => {
  const [version, failing] = ['1.8.1', [{ service: 'Cart' }]]
  const usual = {
    deployment: second,
    deployments: [first, second],
    hasWorked: true,
    hasMismatch: false,
    waiting: null,
  }
  const rollback = planRollback({
    ...usual,
    version,
    failing,
    hanging: { handlers: failing, idleSeconds: 5 },
    ...changes,
  })
  return rollbackScript(rollback, { version, print: (command) => completeCommand(command, to) ?? '' })
}

/** Without a path, the script can start no program. */
const run = (script: string) =>
  spawnSync('/bin/sh', ['-c', script], { env: { PATH: '/nonexistent' }, encoding: 'utf8' })

it('is as in the golden file', async () => {
  await expect(scriptFor({})).toMatchFileSnapshot('./screens/rollback-script.txt')
})

it.each([
  ['http://cart-7d9f8b6c5.shop.svc.cluster.local:9080/', 'revert the RestateDeployment cart'],
  ["http://cart/it's/$(exit)/`exit`/<A>", "deploy the previous code at http://cart/it's/$(exit)/`exit`/<A>"],
])('says what to do at %s, and changes nothing', (address, advice) => {
  const deployment = { ...second, address }
  const { status, stderr } = run(scriptFor({ deployment, deployments: [deployment], isFixed: true }))
  expect([status, stderr]).toEqual([2, expect.stringContaining(advice)])
})

it('changes nothing without the CLI of Restate', () => {
  expect(run(scriptFor({}))).toMatchObject({
    status: 2,
    stderr: expect.stringMatching(/restate: .*not found/),
  })
})

it('needs no terminal in Kubernetes', () => {
  const script = scriptFor(
    {},
    { flags: {}, kubernetes: { namespace: 'shop', context: null, statefulSet: null } },
  )
  expect(script).toMatch(/\| kubectl exec -i -n shop .* xargs /)
  expect(script).not.toContain(' -it ')
})
