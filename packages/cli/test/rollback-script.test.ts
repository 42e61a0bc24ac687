import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { planRollback } from '@restate-preflight/core/helpers'
import { rollbackScript } from '@restate-preflight/deployments'
import { first, second } from '@restate-preflight/testkit/traffic'
import { describe, expect, it, onTestFinished } from 'vitest'
import { completeCommand } from '../src/advice/same-cluster.ts'

type Question = Parameters<typeof planRollback>[0]

const scriptFor = (
  changes: Partial<Question>,
  to: Parameters<typeof completeCommand>[1] = { flags: {} },
  isUnread = false,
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
  return rollbackScript(rollback, {
    version,
    isUnread,
    print: (command) => completeCommand(command, to) ?? '',
  })
}

/** Without a path, the script can start no program. */
const run = (script: string) =>
  spawnSync('/bin/sh', ['-c', script], { env: { PATH: '/nonexistent' }, encoding: 'utf8' })

it('is as in the golden file', async () => {
  await expect(scriptFor({})).toMatchFileSnapshot('./screens/rollback-script.txt')
})

it.each([
  ['http://cart-7d9f8b6c5.shop.svc.cluster.local:9080/', 'revert the RestateDeployment cart'],
  ["http://cart/it's/$(exit)/`exit`/<A>", "deploy it at http://cart/it's/$(exit)/`exit`/<A>"],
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

/** Lines of `case` that replace the usual answers of the two programs. Without an entry for restate-preflight, it is not installed. */
const runWith = (
  answers: { restate?: string; preflight?: string; script?: string },
  ...args: readonly string[]
) => {
  const folder = mkdtempSync(join(tmpdir(), 'preflight-script-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const { restate = '', preflight, script = scriptFor({}) } = answers
  const programs = {
    'rollback.sh': script,
    sleep: '',
    date: 'echo >> clock; echo $(($(wc -l < clock) * 10))',
    restate: `case $* in *sql*) ;; *) echo "$*" >> changes ;; esac
      case $* in ${restate} *sql*) echo '{"state":"live"}' ;; esac`,
    ...(preflight !== undefined && { 'restate-preflight': `case $* in ${preflight} esac` }),
  }
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 })
  const options = {
    cwd: folder,
    env: { PATH: `${folder}:/usr/bin:/bin` },
    encoding: 'utf8',
  } as const
  const { status, stderr } = spawnSync('sh', ['rollback.sh', ...args], options)
  return {
    status,
    stderr,
    changes: readFileSync(join(folder, 'changes'), { encoding: 'utf8', flag: 'a+' }),
  }
}

const registration = 'deployments register --yes --force http://cart:9080/\n'
const failsWith = (state: string) =>
  `*register*) exit 1 ;; *sql*) if [ -s changes ]; then ${state}; else echo '{"state":"live"}'; fi ;;`

it.each([
  ['restate-preflight is missing', {}, 2, 'is not on the PATH', ''],
  ['the answer stays unknown', { preflight: 'can-i*) exit 3 ;;' }, 2, 'not known to be safe', ''],
  [
    'one connection is lost',
    { preflight: 'can-i*) [ -f asked ] || { : > asked; exit 3; } ;;' },
    0,
    'verify Cart',
    registration,
  ],
  [
    'Restate refuses the address',
    { preflight: '', restate: '*register*) exit 1 ;;' },
    2,
    'registration failed',
    registration,
  ],
  [
    'only the response is lost',
    { preflight: '', restate: failsWith(`echo '{"state":"http://cart:9080"}'`) },
    0,
    'New calls now go',
    registration,
  ],
  [
    'the registration has no known result',
    { preflight: '', restate: failsWith('exit 1') },
    1,
    'not known whether',
    registration,
  ],
  [
    'the journals cannot be read',
    { preflight: '*--without-steps*) exit 3 ;; *dp_2*) echo inv_1 ;;' },
    1,
    'could not be read',
    registration,
  ],
  [
    'its file cannot be written',
    { preflight: '*dp_2*) mkdir -p rollback.sh.dp_2.ids; echo inv_1 ;;' },
    1,
    'dp_2.ids',
    registration,
  ],
])('has the right exit code, and moves no call, if %s', (_, answers, status, text, changes) => {
  expect(runWith(answers)).toEqual({ status, stderr: expect.stringContaining(text), changes })
})

it('does not repeat the flags that it has itself', () => {
  const flags = ['-y', 'http://cart:9080/', '--move-all', '--yes', '--force']
  expect(runWith({ preflight: '' }, ...flags)).toMatchObject({ status: 0, changes: registration })
})

it('resumes a call where it was if it has taken a step before its pause', () => {
  const preflight = `*--failing*--without-steps*) grep -q pause changes || echo inv_1 ;;
    *--without-steps*) ;;
    *'--status paused '*) grep -q resume changes || echo inv_1 ;;`
  expect(runWith({ preflight }).changes).toBe(
    `${registration}-y invocations pause inv_1\n-y invocations resume inv_1\n`,
  )
})

it('only touches a call that hangs with --move-all', () => {
  const preflight = '*--hanging*) echo inv_1 ;;'
  expect(runWith({ preflight })).toMatchObject({ status: 1, changes: registration })
  expect(runWith({ preflight }, '--move-all').changes).toContain('pause inv_1')
})

it.each([1, 2, 3])('reports calls that only read %i misses, as they change their status', (read) => {
  const preflight = `*--hanging*--summary) echo >> reads; [ $(wc -l < reads) -eq ${read} ] || echo 6 calls ;;`
  expect(runWith({ preflight })).toMatchObject({ status: 1, stderr: expect.stringContaining('6 calls') })
})

it.each([1, 2])('succeeds if the calls end after read %i', (read) => {
  const preflight = `*--hanging*--summary) echo >> reads; [ $(wc -l < reads) -gt ${read} ] || echo 6 calls ;;`
  expect(runWith({ preflight }).status).toBe(0)
})

it.each(['running', 'ready', 'suspended'])('reports a waiting call that Restate shows as %s', (status) => {
  const script = scriptFor({ hanging: null, waiting: { handlers: [{ service: 'Cart' }], idleSeconds: 5 } })
  expect(runWith({ script, preflight: `*--status*${status}*--summary) echo 1 call ;;` }).status).toBe(1)
})

describe('a script that was written while the calls could not be read', () => {
  const unread = (changes: Partial<Question> = {}) => ({
    preflight: '',
    script: scriptFor(changes, undefined, true),
  })
  const operated = { ...second, address: 'http://cart-7d9f8b6c5.shop.svc.cluster.local:9080/' }

  it.each([
    ['the old deployment runs', {}],
    ['it was removed', { deployments: [second] }],
    ['the operator has registered the release', { deployment: operated }],
  ])('does nothing by itself if %s', (_, changes) => {
    expect(runWith(unread(changes), '--yes', '--move-all')).toEqual({
      status: 0,
      stderr: expect.stringContaining('The release is live'),
      changes: '',
    })
  })

  it('goes back to an address that it is given', () => {
    expect(runWith(unread(), 'http://cart:9080/')).toMatchObject({ status: 0, changes: registration })
  })
})
