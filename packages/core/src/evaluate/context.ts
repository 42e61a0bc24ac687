import type { ActionText } from '../steps/action.ts'
import type { Check, CheckContext, FindingDetails, FindingDraft, TextDetails } from '../checks/check.ts'
import { deepFreeze } from '../checks/deep-freeze.ts'
import { derived } from '../facts/derived.ts'
import { errorRecord } from '../error/index.ts'
import { clusterSubject, type Fact, type FactDefinition } from '../facts/fact.ts'
import type { Evidence, Target } from '../checks/finding.ts'
import type { Message } from '../checks/message.ts'
import type { Json } from '../model/index.ts'
import { nodeNames } from '../snapshot/node-names.ts'
import { reported } from '../checks/reported.ts'
import { factOf, type Snapshot } from '../snapshot/snapshot.ts'
import { isStandardSchema } from '../checks/standard-schema.ts'
import { findFindingMistake } from './finding-mistake.ts'
import type { EvaluationInput, Outcome } from './outcome.ts'
import { fileThatCreated } from './place.ts'
import { targetsOf } from './targets.ts'
import { errorCodes } from '../error/catalogue.ts'

/** This file, as stack traces name it. The first stack trace of a process is slow, and most runs need none. */
export const contextFile = (): string => fileThatCreated(new Error('here'))

/** Further findings of a target get no evidence. It can be a whole fact, which a report would repeat thousands of times. */
const maxWithEvidence = 100

/** What a context does with findings, and how it ends an evaluation. */
interface Evaluation {
  readonly add: (draft: FindingDraft) => void
  readonly end: (outcome: Outcome) => never
}

/** Creates the context of a check for one target. The facts that the check reads are frozen and become evidence of its findings. */
export const contextFor = (
  check: Check,
  target: Target,
  { snapshot, lifecycle, options, onRead }: EvaluationInput,
  { add, end }: Evaluation,
): CheckContext => {
  // Most evaluations report nothing, so the evidence is only built for a finding.
  const cited: (() => readonly Citation[])[] = []
  let findings = 0
  const definitionOf = (name: PropertyKey): FactDefinition<unknown> => {
    if (typeof name === 'object') {
      const names = Object.keys(check.facts).map((each) => `"${each}"`)
      throw new TypeError(`expected the name of a fact: one of ${names.join(', ')}`)
    }
    const definition = Object.hasOwn(check.facts, name) ? check.facts[String(name)] : undefined
    if (definition === undefined)
      throw new TypeError(`it uses the fact "${String(name)}" without declaring it in \`facts\``)
    return definition
  }
  const note = (name: PropertyKey, subject: string | null, gave: boolean): void =>
    onRead?.(target, { name: String(name), subject, gave })
  const cite = (definition: FactDefinition<unknown>, subject: string): Fact<unknown> => {
    const fact = deepFreeze(factOf(snapshot, definition, subject))
    cited.push(() => [{ definition, subject, fact }])
    return fact
  }
  const valueOf = (definition: FactDefinition<unknown>, subject: string): unknown => {
    const fact = cite(definition, subject)
    return fact.status === 'collected' ? fact.value : end({ kind: 'unknown', error: fact.error })
  }
  /** The subjects of a fact. Ends the evaluation unless it was read for all of them. */
  const requireAll = (definition: FactDefinition<unknown>): readonly string[] => {
    const subjects = subjectsToRead(definition, snapshot)
    const errors = subjects.flatMap((subject) => {
      const fact = factOf(snapshot, definition, subject)
      return fact.status === 'unavailable' ? [fact.error] : []
    })
    // A failure is a better reason than a node that was skipped on purpose.
    const error = errors.find(({ code }) => code !== errorCodes.nodeSkipped) ?? errors[0]
    return error === undefined ? subjects : end({ kind: 'unknown', error })
  }
  const all = (definition: FactDefinition<unknown>): ReadonlyMap<string, unknown> =>
    new Map(requireAll(definition).map((subject) => [subject, valueOf(definition, subject)]))
  const ownSubject = ({ per }: FactDefinition<unknown>): string | null =>
    per === target.kind ? target.id : per === 'cluster' ? clusterSubject : null
  const collected = (name: PropertyKey): readonly [string, Fact<unknown>][] => {
    const definition = definitionOf(name)
    return Object.keys(snapshot.facts[definition.id] ?? {}).map((subject) => [
      subject,
      factOf(snapshot, definition, subject),
    ])
  }
  const previousOf = (definition: FactDefinition<unknown>, subject: string): readonly unknown[] => {
    const fact = snapshot.previous?.[definition.id]?.[subject]
    // The fact was read, but redacted from this file.
    if (fact?.status === 'unavailable' && fact.error.code === errorCodes.redactedFromCapture)
      end({ kind: 'unknown', error: fact.error })
    if (fact?.status !== 'collected') return []
    cited.push(() => [{ definition, subject, fact, isPrevious: true }])
    return [deepFreeze(fact).value]
  }
  const report = (texts: Message, draft: Pick<FindingDraft, 'message' | 'data'>, details: FindingDetails) => {
    const mistake = findFindingMistake(texts, draft, details)
    if (mistake !== null) throw new TypeError(mistake)
    const {
      service,
      fix = texts.fix ?? [],
      key = service ?? null,
      severity = check.severity,
      targets = [target],
    } = details
    const { magnitude = 1, follows = [], causes, shows } = details
    const { keepNodesRunning: _, ...withoutBan } = texts
    const own = details.allowsRestarts === true ? withoutBan : texts
    findings += 1
    const evidence = findings > maxWithEvidence ? [] : evidenceOf(cited.flatMap((citations) => citations()))
    add(
      Object.freeze({
        ...{ ...draft, key, severity, targets, magnitude, evidence, follows },
        ...(details.notNow === true && { notNow: true as const }),
        // An outage of the cluster concerns every release.
        ...(service !== undefined && causes?.some(({ kind }) => kind === 'cluster') !== true && { service }),
        ...(causes && { causes }),
        ...(shows && { shows }),
        texts: { ...own, fix: isList(fix) ? fix : [fix] },
      }),
    )
  }
  return {
    target,
    // The output of a schema may lack optional values.
    options: isStandardSchema(check.options) ? options : onlyDeclared(options),
    lifecycle,
    nodes: deepFreeze(snapshot.nodes),
    nameOf: nodeNames(snapshot.nodes),
    now: snapshot.endedAt,
    // Without the proxy, an undeclared name would be undefined, and the check might pass. The proxy wraps a copy, because a proxy
    // cannot change properties of a frozen object.
    facts: new Proxy(
      { ...check.facts },
      {
        get: (_, name) => {
          const definition = definitionOf(name)
          const subject = ownSubject(definition)
          note(
            name,
            subject,
            subject === null || factOf(snapshot, definition, subject).status === 'collected',
          )
          return subject === null ? all(definition) : valueOf(definition, subject)
        },
      },
    ),
    look: (name, subject) => {
      const definition = definitionOf(name)
      const fact = cite(definition, subject ?? ownSubject(definition) ?? clusterSubject)
      note(name, subject ?? target.id, fact.status === 'collected')
      return mayBeAbsent(check, name) || fact.status === 'collected'
        ? fact
        : end({ kind: 'unknown', error: fact.error })
    },
    read: (name, subject) => {
      const definition = definitionOf(name)
      note(name, subject, factOf(snapshot, definition, subject).status === 'collected')
      return valueOf(definition, subject)
    },
    available: (name) => {
      const definition = definitionOf(name)
      const found = collectedIn(snapshot.facts[definition.id] ?? {})
      note(name, null, found.facts.length > 0)
      if (!mayBeAbsent(check, name)) requireAll(definition)
      cited.push(() => found.facts.map(([subject, fact]) => ({ definition, subject, fact })))
      return new Map(found.values)
    },
    missing: (name) => {
      note(name, null, false)
      if (!mayBeAbsent(check, name)) requireAll(definitionOf(name))
      return new Map(
        collected(name).flatMap(([subject, fact]) => {
          if (fact.status === 'collected') return []
          cite(definitionOf(name), subject)
          return [[subject, fact.error]]
        }),
      )
    },
    previous: (name) => {
      const definition = definitionOf(name)
      const subject = ownSubject(definition)
      onRead?.(target, { name: String(name), subject, gave: false, previous: true })
      if (subject !== null) return previousOf(definition, subject)[0]
      const subjects = Object.keys(snapshot.previous?.[definition.id] ?? {})
      const values = new Map(
        subjects.flatMap((each) => previousOf(definition, each).map((value) => [each, value] as const)),
      )
      return values.size === 0 ? undefined : values
    },
    report: (text: string, second: unknown = {}, third: FindingDetails = {}) => {
      if (Object.keys(check.messages).length === 0) {
        if (typeof text !== 'string' || text.trim() === '')
          throw new TypeError('the first argument of `report` must be a text that describes the problem')
        const { details = '', impact = '', ...about } = second as TextDetails & FindingDetails
        report(reported, { message: 'reported', data: { summary: text, details, impact } }, about)
      } else {
        const texts = check.messages[text]
        if (texts === undefined) throw new TypeError(`it has no message "${text}"`)
        report(texts, { message: text, data: { ...(second as FindingDraft['data']) } }, third)
      }
    },
    unknown: (reason) => {
      const error =
        typeof reason === 'string' ? errorRecord('RP6004', { target: target.id, message: reason }) : reason
      return end({ kind: 'unknown', error })
    },
    notApplicable: (reason) => end({ kind: 'skipped', reason }),
  } as CheckContext
}

/** Whether the check declares that this fact may be unavailable. */
const mayBeAbsent = ({ absence }: Check, name: PropertyKey): boolean =>
  [absence.handled, absence.judged, absence.spared, absence.reported].some((names) =>
    names?.includes(String(name)),
  )

/** Without the proxy, an undeclared option would be undefined, and the check might pass. */
const onlyDeclared = (options: EvaluationInput['options']): EvaluationInput['options'] =>
  new Proxy(options, {
    get: (declared, name) => {
      // `JSON.stringify` asks for `toJSON`.
      if (typeof name === 'string' && name !== 'toJSON' && !(name in declared))
        throw new TypeError(`it uses the option "${name}" without declaring it in \`options\``)
      return Reflect.get(declared, name) as unknown
    },
  })

const isList = (fix: ActionText | readonly ActionText[]): fix is readonly ActionText[] => Array.isArray(fix)

/**
 * The subjects to read a fact for: those that it was collected for, and all partitions. For a fact that was not collected, only the
 * cluster, which has no value either.
 */
const subjectsToRead = (definition: FactDefinition<unknown>, snapshot: Snapshot): readonly string[] => {
  const collected = snapshot.facts[definition.id]
  if (collected === undefined) return [clusterSubject]
  if (definition.per !== 'partition') return Object.keys(collected)
  const partitions = targetsOf('partition', snapshot)
  return partitions.status === 'unavailable'
    ? [clusterSubject]
    : [...new Set([...Object.keys(collected), ...partitions.targets.map(({ id }) => id)])]
}

/** The facts that could be read, frozen. Cached, because a check may ask for those of all nodes once for each partition. */
const collectedIn = derived((bySubject: Readonly<Record<string, Fact<unknown>>>) => {
  const facts = Object.entries(bySubject).flatMap(([subject, fact]) =>
    fact.status === 'collected' ? [[subject, deepFreeze(fact)] as const] : [],
  )
  return { facts, values: new Map(facts.map(([subject, { value }]) => [subject, value])) }
})

/** A fact that a check has read. */
interface Citation {
  readonly definition: FactDefinition<unknown>
  readonly subject: string
  readonly fact: Fact<unknown>
  readonly isPrevious?: true
}

/** Each fact once, in the order in which they were first read. */
const evidenceOf = (citations: readonly Citation[]): readonly Evidence[] => {
  const keyOf = ({ definition, subject, isPrevious }: Citation) => `${isPrevious} ${definition.id} ${subject}`
  return [...new Map(citations.map((citation) => [keyOf(citation), citation])).values()].map(citing)
}

const citing = ({ definition, subject, fact }: Citation): Evidence =>
  fact.status === 'collected'
    ? {
        fact: definition.id,
        subject,
        node: fact.node,
        value: definition.brief === undefined ? (fact.value as Json) : definition.brief(fact.value),
        readAt: fact.readAt,
      }
    : {
        fact: definition.id,
        subject,
        node: null,
        value: { unavailable: fact.error.code, message: fact.error.message },
        readAt: fact.gaveUpAt,
      }
