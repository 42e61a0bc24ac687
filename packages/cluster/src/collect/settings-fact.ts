import { errorRecord, nodeKey, nodeName, type ErrorCode, type Fact } from '@restate-preflight/core'
import { errorCodes } from '@restate-preflight/core/host'
import type { NodeSettings, RegisteredNode } from '@restate-preflight/core/model'
import type { Collected } from './collected.ts'
import type { SettingsRead } from './settings.ts'
import { isBrokenOff, peerTexts } from '../errors/services.ts'
import { factOfReply, unavailable } from '../transport/fact-of-reply.ts'
import type { SnapshotMembers } from './members.ts'

/** The settings of a registered node, or why they are unknown. */
export const settingsFact = (
  settings: SettingsRead | undefined,
  { startedAt, endedAt }: Pick<Collected, 'startedAt' | 'endedAt'>,
  { keyOf, own }: Pick<SnapshotMembers, 'keyOf' | 'own'>,
  { id, name }: RegisteredNode,
): Fact<NodeSettings> => {
  const key = nodeKey(id)
  const named = nodeName({ id: key, name })
  if (settings === undefined || !own.includes(settings.via)) {
    const message = `no admin node answers that could read the settings of ${named}`
    return unavailable(errorRecord('RP6004', { target: key, message }), startedAt, endedAt)
  }
  const { reply, via } = settings
  if (!reply.ok) return factOfReply(reply, null)
  const value = reply.value.byNode.get(id)
  const warning = reply.value.warnings.find(({ node }) => node === key)?.message
  // After a scan that broke off, the settings in the missing rows would look unset.
  if (value !== undefined && warning === undefined) return factOfReply({ ...reply, value }, keyOf(via))
  const { url } = via.session.address
  return unavailable(
    errorRecord(warning === undefined ? errorCodes.restateError : codeOfWarning(warning), {
      target: key,
      ...(warning !== undefined && isBrokenOff(warning)
        ? { fix: `Try again. If the error persists, check ${named} and its network connection.` }
        : {}),
      message:
        warning === undefined
          ? `the settings from ${url} do not include ${named}`
          : `${url} could not read the settings of ${named}: ${warning.replace(dataFusionAdvice, '').slice(0, maxLength)}`,
      layers: [url, 'ClusterCtrlSvc/Query', key],
    }),
    reply.askedAt,
    reply.readAt,
  )
}

const maxLength = 300

/** DataFusion adds to its internal errors that they are bugs of DataFusion. Restate uses them for unreachable nodes. */
const dataFusionAdvice = /[.\s]*This issue was likely caused by a bug in DataFusion[^]*/

/** Nodes without the table, because of their version or configuration, cannot scan it. */
const codeOfWarning = (warning: string): ErrorCode => {
  if (isBrokenOff(warning)) return errorCodes.peerSilent
  return /remote scanner/i.test(warning)
    ? errorCodes.notImplemented
    : (peerTexts.find(({ pattern }) => pattern.test(warning))?.code ?? errorCodes.restateError)
}
