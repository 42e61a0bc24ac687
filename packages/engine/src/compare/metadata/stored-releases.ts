import { compareText } from '@restate-preflight/core'
import { isRecord } from '@restate-preflight/core/host'
import { type Change, toRelease } from '../change.ts'
import type { MetadataContents } from './diff.ts'

type Fields = Readonly<Record<string, unknown>>

/** The deployments that schema_registry has gained, by the path at which `diffPlain` reports them. */
export const findReleases = (
  before: MetadataContents,
  after: MetadataContents,
): ReadonlyMap<string, Change> => {
  const known = new Set(listDeployments(before).map(({ id }) => id))
  const releases = new Map<string, Change>()
  for (const { id, services: stored } of listDeployments(after)) {
    if (typeof id !== 'string' || known.has(id)) continue
    const services = listRecords(stored)
      .map(({ name, revision }) => ({
        name: String(name),
        revision: typeof revision === 'number' ? revision : null,
      }))
      .sort((a, b) => compareText(a.name, b.name))
    releases.set(`$.deployments_v2[${id}]`, toRelease({ deployment: id, count: services.length, services }))
  }
  return releases
}

const listDeployments = (contents: MetadataContents): readonly Fields[] => {
  const object = contents.get('schema_registry')?.object
  return object?.kind === 'plain' && isRecord(object.value) ? listRecords(object.value['deployments_v2']) : []
}

const listRecords = (value: unknown): readonly Fields[] =>
  Array.isArray(value) ? value.filter(isRecord) : []
