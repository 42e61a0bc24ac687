import { createHash } from 'node:crypto'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export const packageRoot: string = join(import.meta.dirname, '..')
export const checksumFile: string = join(packageRoot, 'test/gen/checksum.txt')
export const descriptorFile: string = join(packageRoot, 'test/gen/definitions.binpb')

/** Covers the input and the output of `npm run generate`, so that a test needs no generator to notice a change of either. */
export const computeChecksum = (): string => {
  const patterns = ['buf*.yaml', 'proto/**/*.proto', 'test/generate.ts', 'src/gen/**/*.ts']
  const hash = createHash('sha256').update(readFileSync(descriptorFile))
  for (const file of globSync(patterns, { cwd: packageRoot }).toSorted())
    hash.update(file).update(readFileSync(join(packageRoot, file)))
  return `${hash.digest('hex')}\n`
}
