import type { DescEnum, DescField, DescFile, DescMessage, DescService } from '@bufbuild/protobuf'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { definitions } from './definitions.ts'
import { reflectServer, type Announced } from './reflect-server.ts'
import { availableVersions, startCluster, type ServerVersion } from '@restate-preflight/local-cluster'

/** What we read, but 1.6.2 does not have yet, with the version that introduced it. */
const newerThan162: Readonly<Record<string, string>> = {
  'restate.cluster.PartitionProcessorStatus.detailed_effective_mode': '1.7.3',
  'restate.cluster.DetailedRunMode': '1.7.3',
  'restate.cluster.PartitionProcessorStatus.broken_reason': '1.7.3',
  'restate.cluster.PartitionProcessorStatus.last_applied_schema_version': '1.7.0',
  'restate.cluster.PartitionProcessorStatus.enabled_features': '1.7.0',
  'restate.cluster.BrokenReason': '1.7.3',
  'restate.cluster_ctrl.QueryResponse.warnings': '1.7.0',
  'restate.cluster_ctrl.QueryWarning': '1.7.0',
}

/** The service protocol is not gRPC, so servers do not announce it. */
const ownFiles = [...definitions.files].filter(
  ({ name }) => !name.startsWith('google/') && name !== 'restate/service_protocol',
)

const announced = new Map<ServerVersion, Announced>()

const at = (version: ServerVersion): Announced => {
  const found = announced.get(version)
  if (found === undefined) throw new Error(`${version} was not asked`)
  return found
}

beforeAll(async () => {
  for (const version of availableVersions()) {
    await using cluster = await startCluster({ nodes: 1, version })
    announced.set(version, await reflectServer(cluster.node('n1').address))
  }
}, 90_000)

afterAll(() => announced.clear())

describe.each(availableVersions())('a real %s server', (version) => {
  it('has every message, field, enum value and method that we define, with the same number and type', () => {
    const { differences, missing } = compare(ownFiles, at(version))
    expect(differences).toEqual([])
    expect(missing.toSorted()).toEqual(version === '1.6.2' ? Object.keys(newerThan162).toSorted() : [])
  })
})

/** `missing`: what the server does not have at all. `differences`: what it defines in another way. */
interface Comparison {
  readonly missing: readonly string[]
  readonly differences: readonly string[]
}

const none: Comparison = { missing: [], differences: [] }

const join = (parts: readonly Comparison[]): Comparison => ({
  missing: parts.flatMap(({ missing }) => missing),
  differences: parts.flatMap(({ differences }) => differences),
})

const compare = (files: readonly DescFile[], server: Announced): Comparison =>
  join(
    files.flatMap((file) => [
      ...allMessages(file.messages).map((message) => compareMessage(message, server)),
      ...allEnums(file).map((type) => compareEnum(type, server)),
      ...file.services.map((service) => compareService(service, server)),
    ]),
  )

const compareMessage = (message: DescMessage, { registry }: Announced): Comparison => {
  const theirs = registry.getMessage(message.typeName)
  if (theirs === undefined) return { ...none, missing: [message.typeName] }
  return join(
    message.fields.map((field) =>
      same(
        `${message.typeName}.${field.name}`,
        shapeOf(field),
        theirs.fields.filter(({ name }) => name === field.name).map(shapeOf),
      ),
    ),
  )
}

const compareEnum = (type: DescEnum, { registry }: Announced): Comparison => {
  const theirs = registry.getEnum(type.typeName)
  if (theirs === undefined) return { ...none, missing: [type.typeName] }
  return join(
    type.values.map(({ name, number }) =>
      same(
        `${type.typeName}.${name}`,
        `${number}`,
        theirs.values.filter((value) => value.name === name).map((value) => `${value.number}`),
      ),
    ),
  )
}

const compareService = (service: DescService, { registry }: Announced): Comparison => {
  const theirs = registry.getService(service.typeName)
  if (theirs === undefined) return { ...none, missing: [service.typeName] }
  const signature = (method: DescService['methods'][number]): string =>
    `${method.methodKind} (${method.input.typeName}) returns (${method.output.typeName})`
  return join(
    service.methods.map((method) =>
      same(
        `${service.typeName}/${method.name}`,
        signature(method),
        theirs.methods.filter(({ name }) => name === method.name).map(signature),
      ),
    ),
  )
}

const same = (name: string, expected: string, [found]: readonly string[]): Comparison => {
  if (found === undefined) return { ...none, missing: [name] }
  return found === expected ? none : { ...none, differences: [`${name}: ours ${expected}, theirs ${found}`] }
}

/** Number, label and type of a field in one text. */
const shapeOf = (field: DescField): string => {
  const oneof = field.oneof === undefined ? '' : ` in oneof ${field.oneof.name}`
  const label = `${field.number} ${field.fieldKind} presence ${field.presence}${oneof}`
  switch (field.fieldKind) {
    case 'scalar':
      return `${label} ${field.scalar}`
    case 'enum':
      return `${label} ${field.enum.typeName}`
    case 'message':
      return `${label} ${field.message.typeName}`
    case 'list':
      return `${label} of ${field.listKind} ${field.scalar ?? field.enum?.typeName ?? field.message?.typeName}`
    case 'map':
      return `${label} from ${field.mapKey} to ${field.mapKind} ${field.scalar ?? field.enum?.typeName ?? field.message?.typeName}`
  }
}

const allMessages = (messages: readonly DescMessage[]): readonly DescMessage[] =>
  messages.flatMap((message) => [message, ...allMessages(message.nestedMessages)])

const allEnums = (file: DescFile): readonly DescEnum[] => [
  ...file.enums,
  ...allMessages(file.messages).flatMap((message) => message.nestedEnums),
]
