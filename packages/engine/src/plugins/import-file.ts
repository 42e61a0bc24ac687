import { pathToFileURL } from 'node:url'

/** Imports a file of the user. The build keeps this module out of the bundle of the command, which cannot use `import()`. */
export const importFile = (file: string): Promise<Record<string, unknown>> =>
  import(pathToFileURL(file).href) as Promise<Record<string, unknown>>
