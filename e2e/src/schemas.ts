import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { Ajv, type ValidateFunction } from 'ajv'
import { inject } from 'vitest'

/** Throws unless a report on stdout is as the schema has it that the installed package brings along. */
export const expectDescribed = async (args: readonly string[], stdout: string): Promise<void> => {
  const name = schemaOf(args)
  // A command that was used wrongly, or was interrupted before it knew anything, prints no report.
  if (name === null || stdout === '') return
  const validate = await validatorOf(name)
  if (!validate(JSON.parse(stdout))) {
    throw new Error(`not as ${name}-v2.schema.json has it: ${JSON.stringify(validate.errors?.slice(0, 5))}`)
  }
}

/**
 * A test that relays the traffic between nodes calls this before it starts them. On a busy machine, compiling blocks the process for longer
 * than the election timeout of the metadata store, which is 1 to 2 s.
 */
export const compileReportSchema = async (): Promise<void> => void (await validatorOf('report'))

const schemaOf = (args: readonly string[]): string | null => {
  if (args.includes('--watch') || args[args.indexOf('-o') + 1] !== 'json') return null
  const [command = '', subcommand = ''] = args
  if (command === 'metadata') return `metadata-${subcommand}`
  if (command === 'can-i' && subcommand === 'configure') return 'can-i-configure'
  if (/^can-i (?:register|remove deployment)\b/.test(args.join(' '))) return 'can-i-deployment'
  const name = schemas.get(`${command} ${subcommand}`) ?? schemas.get(command) ?? null
  return args.includes('--all') ? `${name}-all` : name
}

const schemas: ReadonlyMap<string, string> = new Map([
  ['check', 'report'],
  ['diff', 'diff'],
  ['forecast', 'forecast'],
  ['history', 'history'],
  ['history diff', 'diff'],
  ['history show', 'report'],
  ['calls', 'calls'],
  ['replay', 'replay'],
  ['status', 'status'],
  ['trend', 'trend'],
  ['verify', 'verify'],
  ['wait', 'wait'],
])

const validators = new Map<string, ValidateFunction>()

const validatorOf = async (name: string): Promise<ValidateFunction> => {
  const known = validators.get(name)
  if (known !== undefined) return known
  const folder = join(inject('installation'), 'node_modules/restate-preflight/dist/schema')
  const schema = JSON.parse(await readFile(join(folder, `${name}-v2.schema.json`), 'utf8')) as object
  // Strict but for types in a union, which is how a field says that it may be null.
  const validate = new Ajv({ strict: true, allowUnionTypes: true }).compile(schema)
  validators.set(name, validate)
  return validate
}
