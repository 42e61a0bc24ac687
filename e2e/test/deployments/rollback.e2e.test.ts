// @module-tag one-node
// @module-tag slow
/** Runs the script of `verify -o sh` as a pipeline would: without a terminal, `CI`, or the URL of the cluster in its environment. */
import { existsSync } from 'node:fs'
import { mkdir, readFile, realpath, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { restateBinary, serveServices } from '@restate-preflight/local-cluster'
import { until } from '@restate-preflight/local-cluster/harness'
import { object, type ObjectContext, TerminalError, workflow } from '@restatedev/restate-sdk'
import * as olderSdk from 'restate-sdk-1-14'
import { execa } from 'execa'
import { describe, expect, it } from 'vitest'
import { binary, fixture, preflight } from '../../src/preflight.ts'
import { program } from '../../src/program.ts'
import {
  adminUrl,
  after,
  allAre,
  callOften,
  cart,
  cluster,
  developer,
  type Handler,
  ingressUrl,
  latestOf,
  release,
  releaseOlder,
  resources,
  rollBack,
  run,
  send,
  serve,
  succeeded,
  throws,
  verify,
  works,
} from './rollback-server.ts'

const busybox = program('BusyBox', 'busybox')

const result = (exitCode: number, text: string | RegExp = '') => ({
  exitCode,
  text: expect.stringMatching(text),
})

describe.concurrent('the rollback', () => {
  it('lists waiting calls that seemed to hang until their suspension, as with an older SDK', async () => {
    await release(cart('Mute', works))
    await callOften('Mute/add')
    const add = async (context: olderSdk.Context) => {
      await context.run('reserve', () => undefined)
      await context.awakeable().promise
    }
    await releaseOlder(
      olderSdk.service({ name: 'Mute', handlers: { add }, options: { inactivityTimeout: 30_000 } }),
    )
    const calls = await send('Mute/add')
    expect(await verify('Mute')).toEqual(result(1))
    await allAre(calls, "status = 'suspended'")
    expect(await rollBack('Mute')).toEqual(result(1, 'hang: Mute/add: 6 calls Calls that wait'))
  })

  it('repeats the options of the old deployment, names what it undoes, and moves only failing calls', async () => {
    const options = { additional_headers: { 'x-key': 's3cret' }, metadata: { note: "it's $(touch hit) <B>" } }
    const old = await developer.register(await serve(cart('Cart', works)), options)
    await callOften('Cart/add')
    const id = await release(cart('Cart', throws, { expire: works }), cart('Added', works))
    await developer.admin('PATCH', '/services/Cart', { idempotency_retention: '3d' })
    const [failing, healthy] = [await send('Cart/add'), await send('Cart/add', 1, -1)]
    await developer.send('Cart/expire', { delay: '1d', input: 1 })

    expect(await verify('Cart')).toEqual(
      result(1, /no price list, in the step "price".*sh Cart.sh .*Added is new/),
    )
    expect(await run('calls', 'Cart/add')).toEqual(
      result(0, /retried in the step "price".* at .*rollback-server\.ts:\d+/),
    )
    await writeFile(fixture('only-codes.json'), '{ "callErrors": "code" }')
    const hidden = await run('calls', 'Cart/add', '--config', 'only-codes.json', '-o', 'json')
    expect(hidden).toEqual({ exitCode: 0, text: expect.not.stringMatching(/price|rollback-server/) })

    expect(await readFile(fixture('Cart.sh'), 'utf8')).not.toContain('s3cret')
    expect(await rollBack('Cart')).toEqual(result(2, '--extra-header x-key=VALUE'))
    expect(await latestOf('Cart')).toMatchObject({ deployment_id: id })
    const header = ['--extra-header', 'x-key=s3cret', '--move-all', '--yes', '--force']
    expect(await rollBack('Cart', header)).toEqual(
      result(0, /1 scheduled call needs the handler Cart\/expire.*idempotency retention of Cart/),
    )
    await allAre(failing, succeeded)
    await allAre(healthy, `pinned_deployment_id = '${id}' AND status IN ('running', 'suspended')`)
    expect(await developer.admin('GET', `/deployments/${old}`)).toMatchObject(options)
    expect(existsSync(fixture('hit'))).toBe(false)

    expect(await rollBack('Cart', header)).toEqual(result(0))
    expect(await latestOf('Cart')).toMatchObject({ deployment_id: old, revision: 3 })
    await callOften('Cart/add')
    expect(await verify('Cart')).toEqual(result(0))
    expect(await rollBack('Cart')).toEqual(result(0, 'Nothing was rolled back'))
  })

  it('leaves a call that has taken a step, names its error and its key, and moves it on request', async () => {
    const counter = (add: Handler) => object({ name: 'Counter', handlers: { add } })
    await release(counter(works))
    await callOften('Counter/one/add')
    await release(counter(throws))
    const calls = await send('Counter/one/add', 12)
    expect(await verify('Counter')).toEqual(result(1, 'no price list'))
    expect(await rollBack('Counter')).toEqual(
      result(
        1,
        /read the new state.*add: 1 call 1 with RT0007, no price list 1 holds its key.*"one".*wrong results.*--move-all/,
      ),
    )
    await allAre(calls, "status <> 'completed'")
    await writeFile(fixture('no-texts.json'), '{ "callErrors": "code" }')
    expect(await run('calls', 'Counter', '--failing', '--summary', '--config', 'no-texts.json')).toEqual(
      result(0, /RT0007, text hidden .*: "\*{3}" $/),
    )
    const later = await send('Counter/one/add', 12)
    const held = await run('verify', 'Counter', '-o', 'sh=again.sh', '-v')
    expect(held).toEqual(result(1, /wait for keys .* move them there/))
    expect(held.text).not.toContain('--without-steps')
    expect(await rollBack('again')).toEqual(result(0, 'Nothing was rolled back'))
    expect(await rollBack('Counter', ['--move-all'])).toEqual(result(0))
    await allAre([...calls, ...later], succeeded)
  })

  it('heals calls that have only read state, and only notes a call that was failing before', async () => {
    const reader = (isBroken: boolean) => {
      const add = async (context: ObjectContext, item: number) => {
        await context.get('items')
        if (isBroken || item === 0) throw new TypeError(`no item ${item}`)
      }
      return object({ name: 'Reader', handlers: { add } })
    }
    await release(reader(false))
    await callOften('Reader/one/add')
    await allAre(await send('Reader/old/add', 1, 0), 'id IN (SELECT id FROM sys_journal_events)')
    await release(reader(true))
    const calls = await send('Reader/one/add', 12)
    expect(await verify('Reader')).toEqual(result(1))
    expect(await rollBack('Reader')).toEqual(result(0, /already failing .* 1 with RT0007, no item 0/))
    await allAre(calls, succeeded)
  })

  it.for(['before', 'after'])(
    'is not needed for a fix that ends retried calls %s its registration',
    async (when) => {
      const name = `Task_${when}`
      let Failure: new (text: string) => Error = Error
      // An attempt between the registration and the change of the error would be a failure of the new code.
      let switched = Promise.resolve()
      const task = after(async (_, item) => {
        await switched
        if (item === 0) throw new Failure('this task is not a job')
      })
      const endpoint = await serve(workflow({ name, handlers: { run: task } }))
      await developer.register(endpoint)
      let keys = 0
      const start = (length: number, input: number) =>
        Promise.all(Array.from({ length }, () => developer.send(`${name}/${++keys}/run`, { input })))
      await until('the service answers', () => start(1, 1).then(Boolean, () => false))
      await allAre(await start(25, 1), succeeded)
      const retried = await start(2, 0)
      await allAre(retried, 'id IN (SELECT id FROM sys_journal_events)')
      const switching = Promise.withResolvers<void>()
      switched = switching.promise
      const since = new Date().toISOString()
      if (when === 'after') await developer.register(endpoint, { force: true })
      Failure = TerminalError
      switching.resolve()
      await allAre(retried, "status = 'completed'")
      if (when === 'before') await developer.register(endpoint, { force: true })
      await allAre(await start(25, 1), succeeded)
      expect(await verify(name, '--since', since, '--for', '20s')).toEqual(result(0))
    },
  )

  it('moves hanging calls, also if it was killed after their pause', async () => {
    await release(cart('Hangs', works))
    await callOften('Hangs/add')
    await release(
      cart(
        'Hangs',
        after(() => new Promise(() => undefined)),
      ),
    )
    const calls = await send('Hangs/add')
    expect(await verify('Hangs')).toEqual(result(1))
    await mkdir(fixture('dying'))
    // The script has its own process group.
    const dying = `#!/bin/sh\n'${restateBinary()}' "$@" || exit\n[ "$3" != pause ] || kill -9 0\n`
    await writeFile(fixture('dying/restate'), dying, { mode: 0o755 })
    expect((await rollBack('Hangs', ['--move-all'], fixture('dying'))).exitCode).toBeUndefined()
    expect(await rollBack('Hangs', ['--move-all'])).toEqual(result(0))
    await allAre(calls, succeeded)
  })

  it('lists the calls that wait for ever, and does not end them', async () => {
    await release(cart('Waits', works))
    await callOften('Waits/add')
    const id = await release(
      cart(
        'Waits',
        after((context) => context.awakeable().promise),
      ),
    )
    const calls = await send('Waits/add')
    expect(await verify('Waits')).toEqual(result(1))
    expect(await rollBack('Waits')).toEqual(result(1, 'Waits/add: 6 calls Calls that wait'))
    await allAre(calls, `pinned_deployment_id = '${id}' AND status IN ('running', 'suspended')`)
  })

  it('leaves calls that an older SDK cannot take, and fails', async () => {
    await releaseOlder(olderSdk.service({ name: 'Older', handlers: { add: async () => 1 } }))
    await callOften('Older/add')
    const id = await release(cart('Older', throws))
    const calls = await send('Older/add')
    expect(await verify('Older')).toEqual(result(1, 'whose SDK is older'))
    expect(await rollBack('Older', ['--move-all'])).toEqual(result(1, 'Older/add: 6 calls'))
    expect(await developer.call('Older/add')).toBe(1)
    await allAre(calls, `pinned_deployment_id = '${id}' AND status <> 'paused'`)
  })

  it('needs an address if the old deployment would take back another service', async () => {
    const shared = await serve(cart('Shop', works), cart('Mail', works))
    await developer.register(shared)
    const mail = await release(cart('Mail', works))
    await release(cart('Shop', throws))
    expect(await verify('Shop', '--', 'false')).toEqual(result(1, 'would also roll back Mail'))
    expect(await rollBack('Shop')).toEqual(result(2, 'sh Shop.sh ADDRESS'))
    expect(await rollBack('Shop', [shared.uri])).toEqual(result(2, `takes Mail from ${mail}`))
    expect(await rollBack('Shop', [(await serve(cart('Shop', works))).uri])).toEqual(result(0))
    expect(await developer.call('Shop/add', 1)).toBe(1)
    expect(await latestOf('Mail')).toMatchObject({ deployment_id: mail })
  })

  it('moves only the calls that do not fit the new steps at a fixed address', async () => {
    const reordered: Handler = (context, item) => context.sleep(1).then(() => works(context, item))
    let add = works
    const first = await serveServices([cart('Fixed', (context, item) => add(context, item))], cluster)
    const id = await developer.register(first)
    await callOften('Fixed/add')
    // These calls are still open when their code is replaced.
    add = after(() => new Promise(() => undefined))
    const before = await send('Fixed/add')
    await allAre(before, 'journal_size >= 3')
    await developer.register(first, { force: true })
    await first[Symbol.asyncDispose]()
    resources.use(await serveServices([cart('Fixed', reordered)], first))
    const healthy = await send('Fixed/add', 2, -1)
    await allAre(before, "id IN (SELECT id FROM sys_journal_events WHERE event_json LIKE '%RT0016%')")
    expect(await verify('Fixed')).toEqual(result(1, 'at a new address'))
    expect(await rollBack('Fixed', [first.uri])).toEqual(result(2, 'Keep the new code'))
    expect(await rollBack('Fixed', [(await serve(cart('Fixed', works))).uri, '--move-all'])).toEqual(
      result(0),
    )
    await allAre(before, succeeded)
    await allAre(healthy, `pinned_deployment_id = '${id}' AND status IN ('running', 'suspended')`)
  })

  it('finds a command that a package manager has started through a script', async () => {
    await release(cart('Shim', works))
    await release(cart('Shim', throws))
    const args = ['verify', 'Shim', '--admin-url', adminUrl, '-o', 'sh=Shim.sh', '--', 'false']
    await execa(process.execPath, [await realpath(binary()), ...args], {
      cwd: fixture(''),
      env: { PATH: `${dirname(binary())}:/usr/bin:/bin` },
      stdin: 'ignore',
      reject: false,
    })
    expect(await rollBack('Shim')).toEqual(result(0, 'New calls now go'))
    expect(await developer.call('Shim/add', 1)).toBe(1)
  })

  it.for(['steps', 'script'])('leaves healthy calls alone if BusyBox runs the %s', async (way, { skip }) => {
    if (busybox.skip !== undefined) return skip(busybox.skip)
    const name = `Alpine_${way}`
    const [approvals, paid] = [new Set<string>(), new Set<string>()]
    const shop = (isRelease: boolean) =>
      object({
        name,
        options: { inactivityTimeout: 1_000 },
        handlers: {
          // A read of state pins the call, but is not a step.
          add: async (context: ObjectContext) => {
            await context.get('items')
            if (isRelease) throw new TypeError('no price list')
            return 1
          },
          join: async (context: ObjectContext) => {
            const { id, promise } = context.awakeable()
            await context.run('ask', () => void approvals.add(id))
            await promise
            if (isRelease) await context.run('pay', () => void paid.add(id))
          },
        },
      })
    const sendToKeys = (handler: string) =>
      Promise.all([1, 2, 3, 4, 5, 6].map((key) => developer.send(`${name}/${handler}${key}/${handler}`)))
    await release(shop(false))
    await callOften(`${name}/first/add`)
    await release(shop(true))
    const [failing, healthy] = [await sendToKeys('add'), await sendToKeys('join')]
    await allAre(healthy, "status = 'suspended'")
    const { stdout } = await preflight([
      'verify',
      name,
      '--admin-url',
      adminUrl,
      '-o',
      'json',
      '-o',
      `sh=${name}.sh`,
    ])

    const cwd = fixture(name)
    await mkdir(cwd)
    await execa(busybox.path, ['--install', '-s', cwd])
    const PATH = [cwd, ...[binary(), restateBinary(), process.execPath].map(dirname)].join(':')
    const alpine = execa({ cwd, env: { PATH, HOME: cwd, CI: 'true' }, extendEnv: false, stdin: 'ignore' })
    if (way === 'script') await alpine`sh ../${name}.sh --move-all`
    else {
      const { nextSteps } = JSON.parse(stdout) as { nextSteps: { command?: string }[] }
      for (const { command = ':' } of nextSteps) await alpine({ reject: false })`sh -c ${command}`
    }
    await allAre(failing, succeeded)
    for (const id of approvals)
      await fetch(`${ingressUrl}/restate/awakeables/${id}/resolve`, { method: 'POST', body: '1' })
    await allAre(healthy, succeeded)
    expect(paid.size).toBe(healthy.length)
  })

  it('lets a retired service be removed as advised', async () => {
    const id = await release(cart('Retired', works))
    const { stdout } = await preflight([
      'can-i',
      'remove',
      'deployment',
      id,
      '--admin-url',
      adminUrl,
      '-o',
      'json',
    ])
    const { nextSteps } = JSON.parse(stdout) as { nextSteps: { command?: string }[] }
    const env = {
      PATH: `${dirname(binary())}:${dirname(restateBinary())}:${process.env['PATH']}`,
      CI: 'true',
    }
    for (const { command = ':' } of nextSteps) await execa('sh', ['-c', command], { env })
    await expect(latestOf('Retired')).rejects.toThrow('404')
  })

  it('changes nothing if the old endpoint is down or has other code, after another release, and after an error', async () => {
    const old = await serveServices([cart('Quiet', works)], cluster)
    await developer.register(old)
    await release(cart('Quiet', works))
    expect(await verify('Quiet', '--for', '1s')).toEqual(result(3, /The release is live.*sh Quiet.sh/))
    await old[Symbol.asyncDispose]()
    expect(await rollBack('Quiet')).toEqual(result(2, 'The registration failed'))
    resources.use(await serveServices([cart('Quiet', works, { other: works })], old))
    expect(await rollBack('Quiet')).toEqual(result(2, 'no longer runs the code'))
    const id = await release(cart('Quiet', works))
    expect(await rollBack('Quiet')).toEqual(result(2, 'Another release was registered'))
    expect(await verify('Quiet', '--no-such-flag')).toEqual(result(2))
    expect(await rollBack('Quiet')).toEqual(result(0, 'Nothing was rolled back'))
    expect(await latestOf('Quiet')).toMatchObject({ deployment_id: id, revision: 3 })
  })
})
