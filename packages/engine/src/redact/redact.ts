import {
  errorRecord,
  type Fact,
  type FactDefinition,
  facts as builtIn,
  nodeName,
  type Snapshot,
} from '@restate-preflight/core'
import {
  errorCatalogue,
  hostFacts,
  isErrorCode,
  type Recording,
  type Redaction,
} from '@restate-preflight/core/host'
import { textRedaction, type TextRedaction } from './redact-text.ts'
import { kindOf } from './text-kinds.ts'
import { tokensOf, type Naming, type Tokens } from './tokens.ts'

/**
 * Removes names of hosts, nodes, clusters and people from a recording. The checks still have the same results. IDs, versions,
 * generations, states, ports and times are kept. Unknown values are replaced. `own` are the custom facts: plain fields are kept, and
 * a value with any other content becomes unavailable (RP1220).
 */
export const redactRecording = (
  recording: Recording,
  redaction: Redaction,
  naming: Naming,
  own: readonly FactDefinition<unknown>[] = [],
): Recording => {
  const tokens = tokensOf(naming)
  const known = knownNames(recording, tokens)
  const how = redactionOf(tokens, textRedaction(tokens, known), redaction)
  const plain = new Map(own.map((fact) => [fact.id, new Set(fact.plain)]))
  const redactSnapshot = <S extends Snapshot>(snapshot: S): S => ({
    ...(walk({ ...snapshot, facts: {}, previous: undefined }, '', '', how) as S),
    facts: redactFacts(snapshot.facts, plain, how),
    ...(snapshot.previous === undefined ? {} : { previous: redactFacts(snapshot.previous, plain, how) }),
  })
  const { capture, rereads, ...rest } = recording
  return {
    ...redactSnapshot(rest),
    ...(rereads === undefined ? {} : { rereads: rereads.map(redactSnapshot) }),
    ...(capture === undefined ? {} : { capture }),
  }
}

const redactFacts = (
  facts: Snapshot['facts'],
  plain: ReadonlyMap<string, ReadonlySet<string>>,
  how: Walk,
): Snapshot['facts'] =>
  Object.fromEntries(
    Object.entries(facts).map(([id, bySubject]) => {
      if (hostFacts.has(id))
        return [
          id,
          walk(
            bySubject,
            id,
            'facts',
            id === builtIn.services.id ? { ...how, userMap: 'metadata' } : how,
          ) as typeof bySubject,
        ]
      const keep = keeping(plain.get(id) ?? new Set(), how)
      const subjects = Object.entries(bySubject).map(([subject, fact]) => {
        const name = how.replaceKey(subject, id)
        const redacted = walk(fact, subject, id, how) as Fact<unknown>
        return [name, redactOwn(fact, redacted, { id, subject: name, keep })] as const
      })
      return [id, Object.fromEntries(subjects)]
    }),
  )

/** The rules for fields of Restate do not apply, even if a field has the same name. */
const keeping = (plain: ReadonlySet<string>, how: Walk): Walk => ({
  ...how,
  replace: (text, field) => (text === '' || plain.has(field) ? text : 'left out '),
})

/** A value of a custom fact without changes, or unavailable: a check cannot use tokens. */
const redactOwn = (
  original: Fact<unknown>,
  redacted: Fact<unknown>,
  { id, subject, keep }: { readonly id: string; readonly subject: string; readonly keep: Walk },
): Fact<unknown> => {
  if (original.status === 'unavailable' || redacted.status === 'unavailable') return redacted
  const value = walk(original.value, 'value', subject, keep)
  if (JSON.stringify(value) === JSON.stringify(original.value)) return { ...redacted, value }
  const message = `${id} was redacted from the capture because its text may contain names`
  return {
    status: 'unavailable',
    error: errorRecord('RP1220', { target: subject, message }),
    askedAt: original.readAt,
    gaveUpAt: original.readAt,
  }
}

type Replace = (text: string, field: string, parent: string) => string

interface Walk {
  /** The field with a map whose keys the user has chosen. They are replaced too, and do not count as names of fields. */
  readonly userMap?: string
  readonly replace: Replace
  readonly replaceKey: (key: string, field: string) => string
  readonly error: (value: Readonly<Record<string, unknown>>) => Readonly<Record<string, unknown>>
}

const walk = (value: unknown, field: string, parent: string, how: Walk): unknown => {
  if (typeof value === 'string') return how.replace(value, field, parent)
  if (Array.isArray(value)) return value.map((item: unknown) => walk(item, field, parent, how))
  if (typeof value !== 'object' || value === null) return value
  if (field === how.userMap)
    return Object.fromEntries(
      Object.entries(value).map((entry) => walk(entry, field, parent, how) as [string, string]),
    )
  const record = field === 'error' ? how.error({ ...value }) : { ...value }
  return Object.fromEntries(
    Object.entries(record).map(([key, item]) => [how.replaceKey(key, field), walk(item, key, field, how)]),
  )
}

const redactionOf = (tokens: Tokens, texts: TextRedaction, redaction: Redaction): Walk => ({
  replace: (text, field, parent) => {
    switch (kindOf(field, parent, text)) {
      case 'keep':
        return text
      case 'address':
        return tokens.address(text)
      case 'node-name':
        return tokens.nodeName(text)
      case 'cluster-name':
        return tokens.clusterName(text)
      case 'location':
        return tokens.location(text)
      case 'digest':
        return tokens.digest(text)
      case 'reference':
        return referenceOf(text, tokens)
      case 'text':
        return redaction === 'drop' && parent !== 'error' ? 'left out' : texts.theirs(text)
      case 'advice':
        return texts.ours(text)
      case 'opaque':
        return tokens.opaque(text)
    }
  },
  // Only subjects of facts, and names that map to IDs, are replaced. All other keys are field names.
  replaceKey: (key, field) =>
    field === 'nameLookup' ? tokens.nodeName(key) : isAddress(key) ? tokens.address(key) : key,
  error: redaction === 'drop' ? withoutTheirWords : (error) => error,
})

const isAddress = (text: string): boolean => /:\/\/|^unix:/.test(text)

/** References that are not addresses. */
const plainReference =
  /^(?:N?\d+(?::\d+)?|cluster|nodes_config|partition_table|bifrost_config|schema_registry|rule_book|pp_epoch_\d+)$/

const referenceOf = (text: string, tokens: Tokens): string => {
  if (isAddress(text)) return tokens.address(text)
  return plainReference.test(text) ? text : tokens.opaque(text)
}

/** The texts of an error are not evidence. */
const withoutTheirWords = ({
  layers: _layers,
  failedLayer: _failedLayer,
  // An error without its own steps uses the steps of its code.
  actions: _actions,
  ...error
}: Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> => {
  const code = String(error['code'])
  return { ...error, layers: [], message: isErrorCode(code) ? errorCatalogue[code].title : 'an error' }
}

/** Names from dedicated fields, used to find them in sentences. */
const knownNames = (recording: Recording, tokens: Tokens): ReadonlyMap<string, string> => {
  const names = new Map<string, string>()
  const note = (text: string, token: string) => {
    // N3 would be the ID of another node.
    if (text !== '' && !/^N?\d+$/.test(text)) names.set(text, token)
  }
  // Next to its ID, a name is recognised even if it looks like a number or an ID.
  for (const { key: id, name } of [recording, ...(recording.rereads ?? [])].flatMap(({ nodes }) => nodes))
    if (name !== null) note(nodeName({ id, name }), nodeName({ id, name: tokens.nodeName(name) }))
  const { capture: _, ...rest } = recording
  walk(rest, '', '', {
    replace: (text, field, parent) => {
      const kind = kindOf(field, parent, text)
      if (kind === 'node-name') note(text, tokens.nodeName(text))
      if (kind === 'cluster-name') note(text, tokens.clusterName(text))
      if (kind === 'address') noteHost(text, tokens, note)
      // Hosts of mapped addresses occur only in errors.
      if (kind === 'text') for (const [address] of text.matchAll(urls)) noteHost(address, tokens, note)
      // The parts of a location can be ordinary words.
      if (kind === 'location')
        for (const part of text.split('.')) if (part.length > 2) note(part, tokens.location(part))
      return text
    },
    replaceKey: (key, field) => {
      if (field === 'nameLookup') note(key, tokens.nodeName(key))
      if (isAddress(key)) noteHost(key, tokens, note)
      return key
    },
    error: (error) => error,
  })
  return names
}

const urls = /\b[a-z][a-z0-9+.-]*:\/\/[^\s"'`<>(),;]+/gi

const noteHost = (address: string, tokens: Tokens, note: (text: string, token: string) => void): void => {
  const host = /^[a-z]+:\/\/(?:[^@/]*@)?(\[[^\]]*\]|[^:/?#]+)/i.exec(address)?.[1]
  // Numeric hosts have their own patterns.
  if (host !== undefined && /^[a-z]/i.test(host)) note(host, tokens.host(host))
}
