/**
 * Writes the type declarations of the API for checks into dist, including those of the workspace packages that it exports. This takes
 * longer than bundling, and the command runs without them, so it is a separate step of `npm run build`.
 */
import { glob, mkdir, writeFile } from 'node:fs/promises'
import { isBuiltin } from 'node:module'
import { dirname, join, relative, resolve } from 'node:path'
import ts from 'typescript'

const packages = resolve(import.meta.dirname, '../..')
const sources = resolve(import.meta.dirname, '../src')

await writeDeclarations(await Array.fromAsync(glob('src/api/**/*.ts', { exclude: ['**/*.test.ts'] })), 'dist')

/**
 * Starts at the entry files and follows the imports of each declaration file. Only the types that the API reaches are written, and
 * imports of workspace packages become relative paths, because users do not install those packages.
 */
async function writeDeclarations(entries, outdir) {
  const program = programOf(entries)
  const targetOf = (source) => {
    const path = source.startsWith(join(sources, 'api'))
      ? relative(sources, source)
      : join('types', relative(packages, source))
    return resolve(outdir, path.replace(/\.ts$/, '.d.ts'))
  }
  const reached = new Set(entries.map((entry) => resolve(entry)))
  for (const source of reached) {
    const target = targetOf(source)
    let text = declarationsOf(program, source)
    // From the last import to the first, so that the positions of the others remain valid.
    for (const { fileName, pos } of ts.preProcessFile(text).importedFiles.toSorted((a, b) => b.pos - a.pos)) {
      if (isBuiltin(fileName)) continue
      const imported = ownFile(fileName, source, program.getCompilerOptions())
      reached.add(imported)
      const path = relative(dirname(target), targetOf(imported)).replaceAll('\\', '/')
      const specifier = `./${path.replace(/\.d\.ts$/, '.js')}`
      text = text.slice(0, pos) + text.slice(pos).replace(fileName, specifier)
    }
    await mkdir(dirname(target), { recursive: true })
    await writeFile(target, text)
  }
}

/** The compiler emits nothing for files that it finds through node_modules, as it does workspace packages, unless they are roots. */
function programOf(entries) {
  const options = compilerOptions()
  const imported = ts.createProgram(entries, options)
  const roots = imported
    .getSourceFiles()
    .map(({ fileName }) => fileName)
    .filter(isOwn)
  const host = { ...ts.createCompilerHost(options), getSourceFile: (file) => imported.getSourceFile(file) }
  return ts.createProgram(roots, options, host)
}

function compilerOptions() {
  const root = dirname(packages)
  const { config } = ts.readConfigFile(join(root, 'tsconfig.base.json'), ts.sys.readFile)
  return {
    ...ts.convertCompilerOptionsFromJson(config.compilerOptions, root).options,
    composite: false,
    declarationMap: false,
    emitDeclarationOnly: true,
    // `npm run typecheck` checks the types.
    noCheck: true,
    types: ['node'],
  }
}

function declarationsOf(program, source) {
  let declarations
  const { diagnostics } = program.emit(program.getSourceFile(source), (_, text) => (declarations = text))
  if (declarations !== undefined) return declarations
  const reasons = diagnostics.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))
  throw new Error(`The declarations of ${source} cannot be written: ${reasons.join('\n')}`)
}

function ownFile(specifier, importer, options) {
  const file = ts.resolveModuleName(specifier, importer, options, ts.sys).resolvedModule?.resolvedFileName
  if (file !== undefined && isOwn(file)) return resolve(file)
  throw new Error(`The API exposes types of ${specifier} through ${importer}, but users do not install it.`)
}

function isOwn(file) {
  return !relative(packages, file).includes('node_modules')
}
