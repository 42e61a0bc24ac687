import { once } from 'node:events'
import { createServer, request as forward } from 'node:http'
import type { AddressInfo } from 'node:net'
import { deployment, service } from '@restate-preflight/testkit'
import { simulate } from '@restate-preflight/testkit/simulation'
import { expect, it } from 'vitest'
import { temporaryFolder } from './folder.ts'
import { runInProcess } from './in-process.ts'

it('reports that all services are gone only if a second read lists none either', async () => {
  await using folder = await temporaryFolder()
  await using cluster = await simulate({
    nodes: 1,
    services: { deployments: [deployment()], services: [service()] },
  })
  let emptyLists = 0
  await using proxy = createServer((request, response) => {
    if (request.url === '/services' && emptyLists-- > 0) return void response.end('{"services":[]}')
    const { method, headers } = request
    request.pipe(
      forward(`${cluster.adminUrl}${request.url}`, { method, headers }, (answer) => answer.pipe(response)),
    )
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
  const check = () =>
    runInProcess(`check --admin-url ${url} --record --history ${folder.file('runs.db')}`, {})
  expect(await check()).toMatchObject({ exitCode: 0 })

  emptyLists = 1
  expect(await check()).toMatchObject({
    exitCode: 0,
    report: { findings: [{ message: 'gone', confirmation: 'transient' }] },
  })

  emptyLists = Infinity
  expect(await check()).toMatchObject({
    exitCode: 1,
    report: { findings: [{ message: 'gone', confirmation: 'confirmed' }] },
  })
})
