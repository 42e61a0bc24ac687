import { isRecord } from '@restate-preflight/core/host'

/** A setting as YAML on one line, for advice: `{ select: [health, acme] }`. */
export const yamlValue = (value: unknown): string => {
  if (Array.isArray(value)) return `[${value.map(yamlValue).join(', ')}]`
  if (isRecord(value)) {
    const entries = Object.entries(value).filter(([, one]) => one !== undefined)
    return `{ ${entries.map(([key, one]) => `${key}: ${yamlValue(one)}`).join(', ')} }`
  }
  return typeof value === 'string' && /^[a-z][\w/-]*$/iu.test(value) ? value : JSON.stringify(value)
}
