import { mask, maskText } from '@restate-preflight/core/host'
import type { Json } from '@restate-preflight/core/model'
import { isList, isMap, type FlexMap, type FlexValue } from './flex-value.ts'
import { treeOf } from './json.ts'
import { flexToJson } from './plain.ts'
import { isTellingName } from './secret-names.ts'

/**
 * Hides credentials in the JSON of a schema registry. `decodeMetadataValue` already does this. Replaces with `***`:
 *
 * - the values of headers, and of all fields whose name suggests a credential;
 * - settings of Kafka clusters and subscriptions, unless they are known to be harmless;
 * - bytes;
 * - in all other texts: what `maskText` recognizes.
 *
 * A secret without a typical name or format cannot be recognized.
 */
export const redactSchemaRegistry = (json: Json): Json => {
  const tree = treeOf(json)
  return tree === null ? mask : flexToJson(hideSecrets(tree.value))
}

/** The same for a decoded tree. */
export const hideSecrets = (tree: FlexValue): FlexValue => new Hider().value(tree, false)

const maxNames = 1_000

class Hider {
  private readonly names = new Map<string, boolean>()

  value(value: FlexValue, isOfKafka: boolean): FlexValue {
    if (typeof value === 'string') return maskText(value)
    if (value instanceof Uint8Array) return mask
    if (isMap(value)) return this.map(value, isOfKafka)
    if (!isList(value)) return value
    const [name, second, ...more] = value
    // A map that is stored as pairs.
    if (second !== undefined && more.length === 0 && typeof name === 'string' && this.isTelling(name)) {
      return [name, this.everything(second)]
    }
    return value.map((item) => this.value(item, isOfKafka))
  }

  private map(map: FlexMap, isOfKafka: boolean): FlexMap {
    // `{name: 'authorization', value: …}` is also a field.
    const label = map.get('name') ?? map.get('key')
    const isLabelled = typeof label === 'string' && this.isTelling(label)
    return new Map(
      [...map].map(([name, value]) => {
        if (this.isTelling(name) || (isLabelled && name === 'value')) return [name, this.everything(value)]
        if (isOfKafka && settingsFields.has(name)) return [name, this.settings(value)]
        return [name, this.value(value, isOfKafka || kafkaFields.has(name))]
      }),
    )
  }

  /** Hides everything except the names of fields. */
  private everything(value: FlexValue): FlexValue {
    if (value === null) return null
    if (isMap(value)) return new Map([...value].map(([name, item]) => [name, this.everything(item)]))
    return isList(value) ? value.map((item) => this.everything(item)) : mask
  }

  private settings(value: FlexValue): FlexValue {
    if (!isMap(value)) return this.everything(value)
    return new Map(
      [...value].map(([name, item]) => [
        name,
        harmlessSettings.has(name.toLowerCase()) ? this.value(item, false) : this.everything(item),
      ]),
    )
  }

  /** A few names occur very often. */
  private isTelling(name: string): boolean {
    const known = this.names.get(name)
    if (known !== undefined) return known
    const isTelling = isTellingName(name)
    if (this.names.size < maxNames) this.names.set(name, isTelling)
    return isTelling
  }
}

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
