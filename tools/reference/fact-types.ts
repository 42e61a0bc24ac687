import { join } from 'node:path'
import ts from 'typescript'

/** A type that occurs in the value of a fact. */
export interface NamedType {
  readonly name: string
  readonly meaning: string
  /** The fields of an object, or the text of any other type. */
  readonly content: readonly Field[] | string
}

interface Field {
  readonly name: string
  readonly type: string
  readonly meaning: string
}

export interface FactTypes {
  /** The type of each value, by the name of its fact in `facts`. */
  readonly values: ReadonlyMap<string, string>
  /** The types that these refer to, at any depth. */
  readonly named: ReadonlyMap<string, NamedType>
}

/** Asks the compiler for the types of the built-in facts. */
export const factTypes = (root: string): FactTypes => {
  const files = ['facts/facts.ts', 'model/index.ts'].map((file) => join(root, 'packages/core/src', file))
  const program = ts.createProgram(files, {
    strict: true,
    exactOptionalPropertyTypes: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: [],
  })
  const checker = program.getTypeChecker()
  // If two files export a name, that of the model counts, because it comes last.
  const sources = program
    .getSourceFiles()
    .toSorted((a, b) => files.indexOf(a.fileName) - files.indexOf(b.fileName))
  const exported = new Map(
    sources.flatMap((source) => exportsOf(checker, source)).map((one) => [one.name, one]),
  )
  const named = new Map<string, NamedType>()
  const reached = new Set<ts.Symbol>()

  const textOf = (type: ts.Type, flags = ts.TypeFormatFlags.None): string => {
    const text = checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation | flags)
    for (const [word] of text.matchAll(typeNames)) {
      const symbol = exported.get(word)
      if (symbol !== undefined) reached.add(symbol)
    }
    return text.replaceAll('readonly ', '').replaceAll('; }', ' }')
  }
  const meaningOf = (symbol: ts.Symbol): string =>
    ts.displayPartsToString(symbol.getDocumentationComment(checker)).replaceAll(/\s+/g, ' ')
  const fieldOf = (symbol: ts.Symbol): Field => ({
    name: symbol.flags & ts.SymbolFlags.Optional ? `${symbol.name}?` : symbol.name,
    type: textOf(checker.getTypeOfSymbol(symbol)).replace(/ \| undefined$/, ''),
    meaning: meaningOf(symbol),
  })
  const valueOf = (fact: ts.Symbol): readonly [name: string, type: string] => {
    const [value] = checker.getTypeArguments(checker.getTypeOfSymbol(fact) as ts.TypeReference)
    if (value === undefined) throw new Error(`facts.${fact.name} is not a FactDefinition`)
    return [fact.name, textOf(value)]
  }

  const facts = exported.get('facts')
  if (facts === undefined) throw new Error('facts.ts does not export `facts`')
  const values = new Map(checker.getTypeOfSymbol(facts).getProperties().map(valueOf))
  // The loop also visits the types that it adds.
  for (const symbol of reached) {
    const type = checker.getDeclaredTypeOfSymbol(symbol)
    const content = type.isClassOrInterface()
      ? type.getProperties().map(fieldOf)
      : textOf(type, ts.TypeFormatFlags.InTypeAlias)
    named.set(symbol.name, { name: symbol.name, meaning: meaningOf(symbol), content })
  }
  return { values, named }
}

/** Matches the names of types in the text of a type. */
export const typeNames: RegExp = /(?<!")\b[A-Z]\w+/g

const exportsOf = (checker: ts.TypeChecker, source: ts.SourceFile): readonly ts.Symbol[] => {
  const module = checker.getSymbolAtLocation(source)
  if (module === undefined) return []
  return checker
    .getExportsOfModule(module)
    .map((symbol) => (symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol))
}
