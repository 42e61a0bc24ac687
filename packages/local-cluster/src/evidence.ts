import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/** Saves a text in the folder `PREFLIGHT_EVIDENCE`, if that is set. A text that cannot be read is replaced by its error. */
export const keepEvidence = async (name: string, read: () => Promise<string>): Promise<void> => {
  const folder = process.env['PREFLIGHT_EVIDENCE']
  if (folder === undefined) return
  await mkdir(folder, { recursive: true })
  await writeFile(join(folder, name), await read().catch(String))
}
