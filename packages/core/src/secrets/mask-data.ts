import { maskText } from './mask-text.ts'
import { classifyName, type NameKind } from './names.ts'
import { mask } from './span.ts'
import { isSecretValue } from './values.ts'

/** The names of fields, at any depth, that the author of the data has declared. */
export interface DeclaredFields {
  /** Hidden completely, in any case of their letters. */
  readonly secrets?: readonly string[] | undefined
  /** Not hidden for their name, or for that of a field around them. */
  readonly plain?: readonly string[] | undefined
}

/**
 * Hides the secrets in JSON:
 *
 * - everything below a field whose name announces a secret, except for what rules compare: booleans, counts, times and states;
 * - the values of headers, and the settings of Kafka clients, unless they are known to be harmless;
 * - in all other texts, what `maskText` recognizes.
 *
 * The names of fields stay. A part without a secret is not copied.
 */
export const maskData = <T>(data: T, declared: DeclaredFields = {}): T =>
  new DataMask(declared).visit(data, outside) as T

/** What the fields around a value say about it. */
interface Place {
  /** `all` also hides states, as in the value of a header. */
  readonly kind: NameKind | 'all' | null
  /** Whether a number is the secret itself, and not a count or a lifetime. */
  readonly hidesNumbers: boolean
  readonly isOfKafka: boolean
}

const outside: Place = { kind: null, hidesNumbers: false, isOfKafka: false }
const everything: Place = { kind: 'all', hidesNumbers: false, isOfKafka: false }

class DataMask {
  private readonly secrets: ReadonlySet<string>
  private readonly plain: ReadonlySet<string>
  /** Large data repeats its names and most of its texts. */
  private readonly kinds = new Map<string, Place['kind']>()
  private readonly texts = new Map<string, string>()

  constructor({ secrets = [], plain }: DeclaredFields) {
    this.secrets = new Set(secrets.map((name) => name.toLowerCase()))
    this.plain = new Set(plain)
  }

  visit(value: unknown, place: Place): unknown {
    if (typeof value === 'string') return isHidden(value, place) ? mask : this.maskText(value)
    if (typeof value === 'number') return place.hidesNumbers ? mask : value
    if (typeof value !== 'object' || value === null) return value
    return Array.isArray(value) ? this.visitList(value, place) : this.visitFields(value as Fields, place)
  }

  /** For a short text, a look-up takes longer than the mask. */
  private maskText(text: string): string {
    return text.length < 20 ? maskText(text) : this.texts.getOrInsertComputed(text, maskText)
  }

  private visitList(items: readonly unknown[], place: Place): readonly unknown[] {
    const [name] = items
    const ofItems = place.kind === 'plural' ? { ...place, hidesNumbers: true } : place
    // A map can be stored as pairs.
    const ofSecond =
      items.length === 2 && typeof name === 'string' ? this.enter(name, ofItems, true) : ofItems
    const masked = items.map((item, index) => this.visit(item, index === 1 ? ofSecond : ofItems))
    return masked.every((item, index) => item === items[index]) ? items : masked
  }

  private visitFields(fields: Fields, place: Place): Fields {
    const label = fields['name'] ?? fields['key']
    const changed: [string, unknown][] = []
    for (const name in fields) {
      const value = fields[name]
      let inner = this.enter(name, place, false)
      // `{ name: 'authorization', value: … }` is also a field.
      if (name === 'value' && typeof label === 'string' && !this.plain.has(name))
        inner = this.enter(label, inner, true)
      const isDeclared = this.secrets.size > 0 && value !== null && this.secrets.has(name.toLowerCase())
      const masked = isDeclared ? mask : this.visit(value, inner)
      if (masked !== value) changed.push([name, masked])
    }
    return changed.length === 0 ? fields : { ...fields, ...Object.fromEntries(changed) }
  }

  /** The place below a name. A label is a text that may be a name. */
  private enter(name: string, place: Place, isLabel: boolean): Place {
    if (this.plain.has(name)) return outside
    if (place.isOfKafka && place.kind === 'all')
      return harmlessSettings.has(name.toLowerCase()) ? outside : everything
    if (place.isOfKafka && settingsFields.has(name)) return { ...everything, isOfKafka: true }
    const own = this.kinds.getOrInsertComputed(name, classifyField)
    if (own === null && isLabel) return place
    const isInSecret = place.kind !== null && place.kind !== 'possible'
    const kind = isInSecret ? (place.kind === 'all' ? 'all' : 'token') : own
    const isOfKafka = kind === null && (place.isOfKafka || kafkaFields.has(name))
    if (kind === null && !isOfKafka) return outside
    const hidesNumbers =
      own === 'password' || own === 'token' || (isInSecret && /(?:^value|key)$/i.test(name))
    return { kind, hidesNumbers, isOfKafka }
  }
}

type Fields = Readonly<Record<string, unknown>>

/** Most headers of a deployment are credentials, whatever their names. */
const classifyField = (name: string): Place['kind'] => (/headers?$/i.test(name) ? 'all' : classifyName(name))

const isHidden = (text: string, { kind }: Place): boolean =>
  kind !== null && !time.test(text) && (kind === 'all' || isSecretValue(kind, text))

const time = /^\d{4}-\d\d-\d\d(?:T[\d:.]+(?:Z|[+-][\d:]+)?)?$/

/** Parts of the registry whose custom settings belong to a Kafka client. */
const kafkaFields: ReadonlySet<string> = new Set(['subscriptions', 'kafka_clusters'])
const settingsFields: ReadonlySet<string> = new Set(['metadata', 'properties'])

const harmlessSettings: ReadonlySet<string> = new Set([
  'auto.offset.reset',
  'bootstrap.servers',
  'client.id',
  'enable.auto.commit',
  'group.id',
  'group.instance.id',
  'heartbeat.interval.ms',
  'isolation.level',
  'max.poll.interval.ms',
  'metadata.broker.list',
  'partition.assignment.strategy',
  'sasl.mechanism',
  'sasl.mechanisms',
  'security.protocol',
  'session.timeout.ms',
  'topic.metadata.refresh.interval.ms',
])
