import { readdirSync, readFileSync } from 'node:fs'
import { facts } from '@restate-preflight/core'
import type { Caller, Json } from '@restate-preflight/core/model'
import { deployment, handlerOutcomes, outcomes, service } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { cart, handlerOf, manifestOf, registering } from '../../test/deployments.ts'
import { judgeRegister } from './judge-register.ts'

type RawHandler = { readonly name: string } & Partial<
  Record<'input' | 'output', { readonly jsonSchema?: Json }>
>

interface RawManifest {
  readonly services: readonly { readonly name: string; readonly handlers: readonly RawHandler[] }[]
}

/** Written by `npm run proof -- sdks --record`. `harm` is what real callers got after each change. */
interface Recording {
  readonly sdk: string
  readonly before: RawManifest
  readonly after: RawManifest
  readonly harm: Readonly<Record<string, string | null>>
}

const folder = new URL('../../test/recorded/sdks/', import.meta.url)
const read = (file: string) => JSON.parse(readFileSync(new URL(file, folder), 'utf8')) as Recording

const schemaOf = (body: RawHandler['input']): Json =>
  Object.keys(body?.jsonSchema ?? {}).length === 0 ? null : (body?.jsonSchema ?? null)

const contractsOf = ({ services }: RawManifest) =>
  services.map(({ name, handlers }) =>
    cart({
      name,
      handlers: handlers.map((one) =>
        handlerOf(one.name, { input: schemaOf(one.input), output: schemaOf(one.output) }),
      ),
    }),
  )

const client: Caller = { kind: 'ingress', name: null, count: 1, lastSeconds: 1 }

/** The manifest is a file, so the SDK is only known from the registered deployment. */
const judge = (
  { sdk, before, after }: Recording,
  callers: readonly Caller[] = [client, { ...client, kind: 'service', name: 'Caller' }],
) => {
  const latest = contractsOf(before)
  const used = latest.flatMap(({ name, handlers }) =>
    handlers.flatMap((one) =>
      one.name === 'Unused' ? [] : handlerOutcomes({ service: name, handler: one.name, callers }),
    ),
  )
  const cluster = registering({ kind: 'not-tried', manifest: manifestOf(...contractsOf(after)) }, { latest })
    .set(facts.deployments, [deployment({ id: 'dp_1', sdk })])
    .set(
      facts.services,
      latest.map(({ name }) => service({ name })),
    )
    .set(facts.outcomes, outcomes(used))
  return judgeRegister(cluster.build(), { step: 'register', address: null, accept: [] })
}

it.each(readdirSync(folder))(
  'objects to each change in %s that broke a call, and refuses no other',
  (file) => {
    const recording = read(file)
    const { blockers } = judge(recording)
    const harmful = Object.entries(recording.harm).flatMap(([change, harm]) => (harm === null ? [] : change))
    expect(harmful.length).toBeGreaterThan(5)
    expect(blockers.map(({ consequence }) => consequence)).toEqual(expect.arrayContaining(harmful))
    expect(
      blockers.filter(
        ({ rule, consequence }) => rule === 'breaks-callers' && !harmful.includes(consequence ?? ''),
      ),
    ).toEqual([])
  },
)

it('protects only the strict callers from a new field of an output, and names the assumption', () => {
  const added = (callers?: readonly Caller[]) =>
    judge(read('java-17.json'), callers).blockers.find(
      ({ consequence }) => consequence === 'output:Shapes/AddedOptional',
    )
  expect(added()?.callers.map(({ name }) => name)).toEqual(['Caller'])
  expect(added()?.details.at(-1)).toMatch(/^This assumes that Jackson .* refuses unknown fields/)
  expect(added([client])).toBeUndefined()
})

it('notes the zero value of a new field in Go', () => {
  expect(judge(read('go.json')).notes).toContain(
    'The input schema of Shapes/AddedRequired changes. This assumes that the code can handle the zero value of a missing currency.',
  )
})
