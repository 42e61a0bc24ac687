import type { CanIDeploymentReport } from '@restate-preflight/deployments'
import { discover, type Discovered } from './revisions.ts'
import { type Findings, settle, type Stage } from './stage.ts'

type Fields = Readonly<Record<string, unknown>>

/** What callers send, before and after the release. */
const order = { sku: 'salt', quantity: 300, note: 'gift' }

/** For each handler of `Shapes`, a value of its new type. The handler returns its input. */
const newValues = (sdk: string): Readonly<Record<string, Fields>> => ({
  AddedOptional: { ...order, coupon: 'spring' },
  AddedRequired: { ...order, currency: 'EUR' },
  RemovedOptional: { ...order, note: undefined },
  RemovedRequired: { ...order, quantity: undefined },
  Renamed: { ...order, quantity: undefined, amount: 300 },
  Recased: order,
  Retyped: { ...order, sku: 7 },
  Widened: { ...order, quantity: 2.5 },
  Narrowed: { ...order, quantity: 3 },
  Formatted: {
    ...order,
    sku: sdk.includes('java') ? '00000000-0000-4000-8000-000000000001' : '2026-01-01T00:00:00Z',
  },
  Enumerated: { ...order, sku: 'tea' },
  Listed: { ...order, sku: ['salt'] },
  Untyped: { ...order, currency: 'EUR', due: '2026-01-01T00:00:00Z' },
})

/** The manifests, and for each change what went wrong for a caller; null if nothing did. */
export interface RecordedChanges {
  readonly before: Discovered
  readonly after: Discovered
  readonly harm: Readonly<Record<string, string | null>>
}

/** Asks about the new code while clients and a service use the old code, registers it, and repeats their calls. */
export const proveChanges = async (
  stage: Stage,
): Promise<Findings & { readonly recorded: RecordedChanges }> => {
  const [before, after] = [await discover(stage.before.uri), await discover(stage.after.uri)]
  const handlers = before.services.flatMap((service) => service.handlers.map(({ name }) => name))
  const shapes = Object.entries(newValues(before.sdk)).filter(([name]) => handlers.includes(name))
  for (const name of [...shapes.map(([one]) => one), 'Used']) {
    await stage.call(`Shapes/${name}`, order)
    await stage.call('Caller/read', `${name}|${JSON.stringify(order)}`)
  }
  const { blockers } = await stage.ask<CanIDeploymentReport>('can-i', 'register', stage.after.uri)
  await stage.register(stage.after)
  const harm = await harmOf(stage, shapes)

  const answerTo = (change: string) => {
    const rules = blockers.filter(({ consequence }) => consequence === change).map(({ rule }) => rule)
    return rules.includes('breaks-callers') ? 'no' : rules.length > 0 ? 'unknown' : 'yes'
  }
  const having = (answer: string, isHarmful: boolean) =>
    Object.keys(harm).filter((change) => answerTo(change) === answer && (harm[change] !== null) === isHarmful)
  const [missed, needless] = [having('yes', true), having('no', false)]
  return {
    recorded: { before, after, harm },
    cells: {
      version: before.sdk.replace(/^.*\/v?|_.*/g, ''),
      changes: Object.keys(harm).length,
      'right yes': having('yes', false).length,
      'right no': having('no', true).length,
      'unknown, harmful': having('unknown', true).length,
      'unknown, harmless': having('unknown', false).length,
      'needless no': needless.length,
      'false yes': missed.length,
    },
    harmful: missed.map((change) => `yes to ${change}: ${harm[change]}`),
    wrong: [
      ...(needless.length > 1 ? [`needless no to ${needless.join(', ')}`] : []),
      ...blockers.flatMap(({ consequence, reason }) => ((consequence ?? '') in harm ? [] : reason)),
    ],
  }
}

const harmOf = async (
  stage: Stage,
  shapes: readonly (readonly [string, Fields])[],
): Promise<RecordedChanges['harm']> => {
  const sent = []
  for (const [name, value] of shapes)
    sent.push({
      name,
      returned: (await stage.call(`Shapes/${name}`, value)) as Fields,
      ofClient: await stage.send(`Shapes/${name}`, { input: order }),
      ofService: await stage.send('Caller/read', { input: `${name}|${JSON.stringify(value)}` }),
    })
  const states = await settle(stage)
  const errorOf = (id: string) =>
    states.get(id) === 'success' ? null : String(states.get(id)).replace(/\n.*/s, '')
  const refusalOf = (name: string) =>
    stage.call(`Shapes/${name}`, order).then(
      () => null,
      () => 'the ingress refuses the call',
    )
  const harm: Record<string, string | null> = {
    'removed:Shapes/Used': await refusalOf('Used'),
    // This handler has no caller whose call could be repeated.
    'removed:Shapes/Unused': null,
    'added:Shapes/Added': await refusalOf('Added'),
  }
  for (const { name, returned, ofClient, ofService } of sent) {
    harm[`input:Shapes/${name}`] =
      errorOf(ofClient) ?? lostValue((await stage.call(`Shapes/${name}`, order)) as Fields)
    harm[`output:Shapes/${name}`] = errorOf(ofService) ?? unreadable(returned)
  }
  return harm
}

/** A call that succeeds has still done harm if the handler got another quantity than was sent. */
const lostValue = (decoded: Fields): string | null =>
  Object.values(decoded).some((value) => typeof value === 'number' && value !== order.quantity)
    ? 'the handler gets another quantity'
    : null

const unreadable = ({ sku, quantity }: Fields): string | null =>
  typeof sku === 'string' && Number.isInteger(quantity) ? null : 'a client does not find its fields'
