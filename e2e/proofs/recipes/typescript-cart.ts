/** The cart of `e2e/sdks/README.md` in TypeScript. */
import { createServer } from 'node:http2'
import { setTimeout as delay } from 'node:timers/promises'
import { type Context, createEndpointHandler, service, TerminalError } from '@restatedev/restate-sdk'

const { NAME: name = 'Cart', CODE: code, PORT: port } = process.env

const add = async (context: Context, item: number): Promise<number> => {
  if (code === 'reorders') await context.sleep(1)
  await context.run('reserve', async () =>
    code === 'hangs' && item % 2 === 0 ? delay(3_600_000) : undefined,
  )
  if (code === 'throws' && item % 3 === 0) throw new TypeError('the price is undefined')
  if (code === 'refuses' && item % 3 === 0) throw new TerminalError('no price')
  await context.sleep(1_000)
  return item
}

const notify = async (_: Context, item: number): Promise<number> => {
  if (code === 'loses-mail') throw new TypeError('the address is undefined')
  return item
}

const handlers: Record<string, typeof add> = { add, notify, ...(code !== 'first' && { remind: notify }) }
createServer(createEndpointHandler({ services: [service({ name, handlers })] })).listen(
  Number(port),
  '127.0.0.1',
)
