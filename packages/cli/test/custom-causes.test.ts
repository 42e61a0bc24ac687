import { defineCheck, facts } from '@restate-preflight/core'
import { withSources } from '@restate-preflight/core/host'
import { pretty } from '@restate-preflight/reporters'
import { expect, it } from 'vitest'
import { group, scene } from './call-scenes.ts'
import { reportOn } from './situations.ts'

const stuck = () => scene(group(30, 'retrying', [300, 10])).build()

const explaining = defineCheck({
  id: 'acme/database-answers',
  should: 'the database answers',
  severity: 'high',
  settleMs: 10,
  facts: { outcomes: facts.outcomes },
  run({ lifecycle, report }) {
    const causes = lifecycle.outages.filter(({ kind }) => kind === 'handler')
    if (causes.length > 0) report('The database is down', { causes })
  },
})

it('keeps the finding of a handler, and its grade, next to a custom cause', async () => {
  const [alone, explained] = [await reportOn(stuck()), await reportOn(stuck(), { rule: explaining })]
  const ofHandler = alone.findings.filter(({ check }) => check === 'services/calls-succeed')
  expect(ofHandler).toHaveLength(1)
  expect(explained.findings).toEqual([...ofHandler, expect.objectContaining({ check: explaining.id })])
  expect(explained.plugins?.find(({ name }) => name === 'services')?.grade).toBe('D')
})

it('confirms a rule that declares only the outcomes, on a source that reads only what is asked', async () => {
  const report = await reportOn(stuck(), {
    rule: explaining,
    config: { confirm: 'all', profiles: { default: { select: ['acme'] } } },
    read: (snapshot, needs) => {
      const wanted = withSources(needs)
      const kept = Object.entries(snapshot.facts).filter(([id]) => !id.startsWith('admin.') || wanted.has(id))
      return { ...snapshot, facts: Object.fromEntries(kept) }
    },
  })
  expect(report.findings).toMatchObject([{ check: explaining.id, confirmation: 'confirmed' }])
})

it('shows the errors of two rules that throw', async () => {
  const throwing = (name: string) => ({
    ...explaining,
    id: `acme/${name}`,
    run: () => {
      throw new Error(`no ${name}`)
    },
  })
  const config = { profiles: { default: { select: ['acme'] } } }
  const text = pretty(await reportOn(stuck(), { rule: [throwing('owner'), throwing('team')], config }))
  expect(text).toMatch(/no owner[^]*no team/)
})
