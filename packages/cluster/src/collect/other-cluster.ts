import { errorRecord, type ErrorRecord } from '@restate-preflight/core'
import type { NodesConfiguration, RegisteredNode } from '@restate-preflight/core/model'
import { fingerprintOf, type Contact } from './contact.ts'

/**
 * The contacts that belong to another cluster although their address is in `nodes_config`, with the error of the registered node.
 * Addresses are reused, so such a node may belong to another team.
 */
export const contactsOfOthers = (
  contacts: readonly Contact[],
  configuration: NodesConfiguration | undefined,
  registeredAt: ReadonlyMap<string, RegisteredNode>,
): ReadonlyMap<Contact, ErrorRecord> =>
  new Map(
    contacts.flatMap((contact) => {
      const { url } = contact.session.address
      const { ident } = contact.replies
      if (configuration === undefined || !registeredAt.has(url) || ident?.ok !== true) return []
      const { clusterName } = ident.value
      const fingerprint = fingerprintOf(contact)
      const isOwn =
        fingerprint === undefined
          ? clusterName === configuration.clusterName
          : fingerprint === configuration.clusterFingerprint
      if (isOwn) return []
      const which =
        clusterName === configuration.clusterName
          ? `another cluster with the same name "${clusterName}"`
          : `the cluster "${clusterName}"`
      const message = `${url} belongs to ${which}${fingerprint === undefined ? '' : ` (fingerprint ${fingerprint})`}`
      return [[contact, errorRecord('RP4009', { target: url, message, layers: [url] })] as const]
    }),
  )
