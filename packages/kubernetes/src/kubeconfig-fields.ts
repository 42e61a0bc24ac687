/**
 * The fields of a kubeconfig that kubectl uses, and the client for Node.js drops.
 * @packageDocumentation
 */

import { readFileSync } from 'node:fs'
import type { Cluster } from '@kubernetes/client-node/dist/config_types.js'
import { parse } from 'yaml'
import * as z from 'zod/mini'

const strings = z.array(z.string())

const userSchema = z.object({
  as: z.nullish(z.string()),
  'as-uid': z.nullish(z.string()),
  'as-groups': z.nullish(strings),
  'as-user-extra': z.nullish(z.record(z.string(), strings)),
})

const clusterSchema = z.object({
  'disable-compression': z.nullish(z.boolean()),
  extensions: z.nullish(z.array(z.object({ name: z.string(), extension: z.unknown() }))),
})

/** The entries of a kubeconfig. As in kubectl, an invalid entry only matters if it is used. */
export interface KubeconfigEntries {
  readonly users?: readonly { readonly name?: string; readonly user?: unknown }[] | null
  readonly clusters?: readonly { readonly name?: string; readonly cluster?: unknown }[] | null
}

/** Reads a file that the client has accepted. Warnings would quote its secrets. */
export const readEntries = (file: string): KubeconfigEntries =>
  parse(readFileSync(file, 'utf8'), { merge: true, logLevel: 'silent' }) as KubeconfigEntries

/**
 * The headers with which a user of the kubeconfig acts as another one.
 * @throws Error if its fields are invalid.
 */
export const buildImpersonation = (
  files: readonly KubeconfigEntries[],
  name: string | undefined,
): Readonly<Record<string, string[]>> => {
  const entry = files.flatMap(({ users }) => users ?? []).find((one) => one.name === name)
  const { data: user } = userSchema.safeParse(entry?.user ?? {})
  if (user === undefined)
    throw new Error(
      '`as` and `as-uid` must be strings, and `as-groups` and the values of `as-user-extra` must be lists',
    )
  const headers = Object.entries({
    'Impersonate-User': [user.as],
    'Impersonate-Uid': [user['as-uid']],
    'Impersonate-Group': user['as-groups'] ?? [],
    ...Object.fromEntries(
      Object.entries(user['as-user-extra'] ?? {}).map(([key, values]) => [
        `Impersonate-Extra-${escapeKey(key)}`,
        values,
      ]),
    ),
  }).flatMap(([header, values]) => {
    // Node.js sends each character of a header as one byte.
    const sent = values.flatMap((value) => (value ? Buffer.from(value).toString('latin1') : []))
    return sent.length === 0 ? [] : [[header, sent] as const]
  })
  if (headers.length > 0 && !user.as) throw new Error('`as-uid`, `as-groups` and `as-user-extra` need `as`')
  return Object.fromEntries(headers)
}

const escapeKey = (key: string): string =>
  encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29')

/**
 * What a login program with `provideClusterInfo` gets as `spec.cluster`.
 * @throws Error if the file of the certificate authority cannot be read.
 */
export const describeCluster = (files: readonly KubeconfigEntries[], cluster: Cluster): object => {
  const entry = files.flatMap(({ clusters }) => clusters ?? []).find(({ name }) => name === cluster.name)
  const { data: fields } = clusterSchema.safeParse(entry?.cluster)
  const { server, tlsServerName, skipTLSVerify, caData, caFile, proxyUrl } = cluster
  return {
    server,
    'tls-server-name': tlsServerName,
    'insecure-skip-tls-verify': skipTLSVerify || undefined,
    'certificate-authority-data': caFile ? readFileSync(caFile, 'base64') : caData,
    'proxy-url': proxyUrl,
    'disable-compression': fields?.['disable-compression'] === true || undefined,
    config:
      fields?.extensions?.find(({ name }) => name === 'client.authentication.k8s.io/exec')?.extension ?? null,
  }
}
