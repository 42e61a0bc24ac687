import { readFileSync } from 'node:fs'
import {
  create,
  createFileRegistry,
  fromBinary,
  toBinary,
  type DescMessage,
  type FileRegistry,
} from '@bufbuild/protobuf'
import { FileDescriptorSetSchema } from '@bufbuild/protobuf/wkt'
import { descriptorFile } from './checksum.ts'

/** What `proto/` defines, read without the generated code. */
export const definitions: FileRegistry = createFileRegistry(
  fromBinary(FileDescriptorSetSchema, readFileSync(descriptorFile)),
)

export const definitionOf = (typeName: string): DescMessage => {
  const found = definitions.getMessage(typeName)
  if (found === undefined) throw new Error(`${typeName} is not defined`)
  return found
}

/** Encodes a message independently of the generated code. Fields that are left out have their defaults. */
export const encoded = (typeName: string, fields: Readonly<Record<string, unknown>> = {}): Uint8Array => {
  const definition = definitionOf(typeName)
  return toBinary(definition, create(definition, fields as never))
}
