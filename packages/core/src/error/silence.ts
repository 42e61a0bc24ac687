import type { ErrorRecord } from './error-record.ts'

/**
 * Errors that say nothing about the node: it was not asked, the run ended early, or this machine lacks DNS, certificates or permissions. Every
 * other error shows that the node does not answer correctly.
 */
const couldNotLook: ReadonlySet<string> = new Set([
  'RP1210',
  'RP1211',
  'RP2002',
  'RP2201',
  'RP2202',
  'RP2203',
  'RP2204',
  'RP2205',
  'RP2206',
  'RP3002',
  'RP3003',
  'RP3004',
  'RP3005',
  'RP3006',
  'RP5001',
  'RP5002',
  'RP6001',
  'RP6002',
  'RP6003',
  'RP6004',
  'RP6005',
  'RP6006',
  'RP6007',
  'RP6008',
])

/**
 * Whether the host does not respond at all, or its name is unknown here. The node may run and be cut off from this machine. A host that refuses
 * a connection responds.
 */
export const isHostSilent = ({ code }: Pick<ErrorRecord, 'code'>): boolean =>
  code === 'RP2001' || code === 'RP2102' || code === 'RP2103'

/** Whether the error shows that the node does not answer, and not only that this run could not read from it. */
export const isSilence = ({ code }: Pick<ErrorRecord, 'code'>): boolean => !couldNotLook.has(code)
