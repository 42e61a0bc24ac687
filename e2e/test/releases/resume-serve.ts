/*
 * Runs `serve` with the configuration of c7e92b09, whose ports are fixed, until each of its receivers has an alert about the cluster that is
 * gone. Prints their messages by path.
 *
 *   resume-serve.ts COMMAND ARGUMENT…
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'
import { enterOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'

enterOwnNetwork()
const [command = '', ...args] = process.argv.slice(2)
const messages: Record<string, unknown[]> = { '/slack': [], '/alertmanager': [], '/alerts': [] }
const stopping = new AbortController()
await using receiver = createServer((request, response) => {
  const received = messages[/^\/\w+/u.exec(request.url ?? '')?.[0] ?? '']
  // serve also asks Alertmanager for its time.
  if (received === undefined || request.method !== 'POST') return void response.end()
  void json(request).then((message) => {
    received.push(message)
    response.end()
    if (Object.values(messages).every((list) => list.length > 0)) stopping.abort()
  })
})
await once(receiver.listen(45_315), 'listening')
const { isCanceled, stderr } = await execa(command, args, {
  env: { SLACK_URL: 'http://127.0.0.1:45315/slack' },
  cancelSignal: stopping.signal,
  reject: false,
  timeout: 120_000,
})
if (!isCanceled) throw new Error(`${stderr}\nReceived: ${JSON.stringify(messages)}`)
console.log(JSON.stringify(messages))
