import { isRecord } from '@restate-preflight/core/host'

/** Removes the top-level keys that start with `x-`. As in Compose files, they are a place for YAML anchors. */
export const withoutExtensions = (value: unknown): unknown =>
  isRecord(value)
    ? Object.fromEntries(Object.entries(value).filter(([name]) => !name.startsWith('x-')))
    : value
