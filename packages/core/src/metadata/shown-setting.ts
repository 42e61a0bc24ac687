import { settingKinds, type SettingName } from '../model/index.ts'

/** Servers return this for settings that they consider secret, even if they are not set. */
export const withheldSetting = '<REDACTED>'
/** The plain values in the list are much shorter. */
const maxLength = 120

/** The value of a setting as snapshots have it. `digest` returns a hexadecimal digest of a text. */
export const shownSetting = (
  name: SettingName,
  value: string | null,
  digest: (text: string) => string,
): string | null => {
  if (value === null || value === 'null') return null
  if (value === withheldSetting) return 'withheld'
  if (settingKinds[name] === 'plain')
    return value.length <= maxLength && !value.includes('://') ? value : placeOf(value, digest)
  return placesIn(name === 'base-dir' ? value.replace(/(?<=.)\/$/, '') : value)
    .map((place) => placeOf(place, digest))
    .toSorted()
    .join(' ')
}

/** A single place, or a JSON list. */
const placesIn = (value: string): readonly string[] => {
  if (!value.startsWith('[')) return [value]
  try {
    const list: unknown = JSON.parse(value)
    return Array.isArray(list) ? list.map(String) : [value]
  } catch {
    return [value]
  }
}

/** Twelve digits are enough to distinguish places. */
const digits = 12

/** Other words before a colon could be anything. */
const schemes = ['s3', 'gs', 'az', 'azure', 'http', 'https', 'unix', 'file']

/** `s3:#0c5f…`. Equal places have equal texts, and a name or password cannot be recovered. */
const placeOf = (place: string, digest: (text: string) => string): string => {
  const [, scheme = '', rest = place] = /^([a-z0-9]+):(.*)$/is.exec(place) ?? []
  const known = schemes.find((one) => one === scheme.toLowerCase())
  const where = rest.replace(/^\/\/[^/?#]*@/, '//').replace(/[?#].*$/s, '')
  return `${known ?? 'other'}:#${digest(where).slice(0, digits)}`
}
