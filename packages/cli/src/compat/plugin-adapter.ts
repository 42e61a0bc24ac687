import {
  type Check,
  type CheckContext,
  clusterSubject,
  defineCheck,
  type FactDefinition,
  type FindingDetails,
  type Message,
  type Plugin,
  PreflightError,
} from '@restate-preflight/core'
import { adaptCollector, type EarlierCollector } from './collector-adapter.ts'
import { deprecated } from './notice.ts'

/** A plugin with checks that have `summary`, `needs` and `*evaluate`, or with `collectors`. */
export interface EarlierPlugin extends Omit<Plugin, 'checks'> {
  readonly checks: readonly (EarlierCheck | Check)[]
  readonly collectors?: readonly EarlierCollector[]
}

type Facts = Readonly<Record<string, FactDefinition<unknown>>>
type EarlierMessage = Readonly<Record<'symptom' | 'required' | 'current' | 'impact' | 'action', string>>

const unchanged = [
  'severity',
  'per',
  'tags',
  'settleMs',
  'phase',
  'applies',
  'explains',
  'required',
  'options',
] as const

interface EarlierCheck extends Partial<Pick<Check, (typeof unchanged)[number] | 'absence'>> {
  readonly id: string
  readonly summary: string
  readonly needs: Facts
  readonly messages: Readonly<Record<string, EarlierMessage>>
  readonly expectedWhileSettling?: boolean
  evaluate(context: object): Iterable<Draft>
}

type Draft = readonly [message: string, data?: Readonly<Record<string, unknown>>, details?: FindingDetails]

/**
 * The same plugin for the current API.
 * @throws PreflightError RP1040 if a collector needs more than HTTP, RP1104 if the plugin is incomplete.
 */
export const adaptPlugin = ({ collectors = [], ...plugin }: EarlierPlugin, specifier: string): Plugin => {
  deprecated(
    `${specifier} uses the earlier plugin API`,
    'Import from restate-preflight, and use defineCheck with should, facts and run, and defineFact(id, read).',
  )
  try {
    const collected = new Map(collectors.map((collector) => [collector.fact.id, adaptCollector(collector)]))
    const withCollectors = (facts: Facts): Facts =>
      Object.fromEntries(Object.entries(facts).map(([name, fact]) => [name, collected.get(fact?.id) ?? fact]))
    const checks = plugin.checks
      .map((check) => ('evaluate' in check ? adaptCheck(check) : check))
      .map((check) => ({ ...check, facts: withCollectors(check.facts) }))
    return { ...plugin, checks }
  } catch (cause) {
    if (!(cause instanceof TypeError)) throw cause
    throw new PreflightError('RP1104', `${specifier}: a check or collector is incomplete: ${cause.message}`, {
      target: specifier,
      cause,
    })
  }
}

const adaptCheck = (check: EarlierCheck): Check => {
  const messages = Object.fromEntries(
    Object.entries(check.messages).map(([id, message]) => [id, adaptMessage(message)]),
  )
  return defineCheck({
    ...Object.fromEntries(
      unchanged.flatMap((name) => (check[name] === undefined ? [] : [[name, check[name]]])),
    ),
    id: check.id,
    should: check.summary,
    facts: check.needs,
    messages,
    transitional: check.expectedWhileSettling ?? false,
    // `look`, `readAll` and `missing` left it to the check what an unavailable fact means.
    absence: { ...check.absence, handled: Object.keys(check.needs) },
    run: (context) => run(check, context as CheckContext),
  })
}

const adaptMessage = ({ symptom, required, current, impact, action }: EarlierMessage): Message => ({
  summary: symptom,
  details: `Required: ${required}. Found: ${current}.`,
  impact,
  fix: action === '' ? [] : [action],
})

const run = (check: EarlierCheck, context: CheckContext): void => {
  const { target } = context
  const drafts = check.evaluate({
    ...context,
    read: (need: string, subject?: string) =>
      context.read(need, subject ?? (check.needs[need]?.per === target.kind ? target.id : clusterSubject)),
    readAll: context.available,
    finding: (...draft: Draft) => draft,
  })
  for (const [message, data = {}, details] of drafts) {
    // `report` refuses values that no text uses, if they have the name of a property of findings.
    const texts = Object.values(check.messages[message] ?? {}).join()
    const used = Object.entries(data).filter(([name]) => texts.includes(`{${name}}`))
    const values = used.map(([name, value]) => [name, typeof value === 'number' ? value : String(value)])
    context.report(message, Object.fromEntries(values) as never, details)
  }
}
