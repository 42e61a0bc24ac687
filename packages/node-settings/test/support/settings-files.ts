import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { PreflightError } from '@restate-preflight/core'
import { readConfigurations } from '../../src/read/read-configuration.ts'

export type Files = Readonly<Record<string, string>>

/** `HERE` in a file stands for the folder. */
export const writeFiles = async (folder: string, files: Files): Promise<void> => {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, name)), { recursive: true })
    await writeFile(join(folder, name), text.replaceAll('HERE', folder))
  }
}

/** The known values of each server by key, or the message and the advice if the input is refused. */
export const valuesIn = async (
  [first, ...others]: readonly string[],
  piped = '',
): Promise<readonly Files[] | string> => {
  try {
    const servers = await readConfigurations(first, others, { input: Readable.from([Buffer.from(piped)]) })
    return servers.map(({ settings, invalid }) =>
      invalid === null
        ? Object.fromEntries(
            settings.filter(({ isOpen }) => !isOpen).map(({ id, scalar }) => [id, scalar ?? '']),
          )
        : { invalid: invalid.rule },
    )
  } catch (error) {
    if (!PreflightError.is(error) || error.code !== 'RP1081') throw error
    return `${error.message} ${JSON.stringify(error)}`
  }
}
