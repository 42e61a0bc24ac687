import { maskData } from './mask-data.ts'
import { mask } from './span.ts'

/** Hides the secrets in a setting of Restate. Its table `config` shows most headers and options of Kafka clients as they are. */
export const maskSetting = (name: string, value: string): string => {
  if (/headers\./.test(name)) return mask
  const [, option] = /kafka-clusters\[\d+\]\.(?!name$|brokers$)(.+)/.exec(name) ?? []
  if (option === undefined) return maskData({ [name]: value })[name] ?? mask
  return (
    maskData({ kafka_clusters: { properties: { [option]: value } } }).kafka_clusters.properties[option] ??
    mask
  )
}
