import type { LoadedConfig } from './load-config.ts'

/** The files that look like a configuration, but are not used. */
export const configWarnings = ({ file, hiddenFile, misnamedFile }: LoadedConfig): readonly string[] => [
  ...(hiddenFile === undefined
    ? []
    : [
        `${hiddenFile} is ignored, because ${file} has priority. Remove one of them, or choose one with --config.`,
      ]),
  ...(misnamedFile === undefined
    ? []
    : [
        `${misnamedFile} is not loaded. If it is a configuration, rename it to restate-preflight.config.yaml, or pass it with --config.`,
      ]),
]
