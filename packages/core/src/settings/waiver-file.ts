/**
 * What a waiver file may contain.
 * @packageDocumentation
 */

import type { Severity } from '../checks/finding.ts'

/** The waiver file, `waivers.yaml`: known findings that are accepted for a limited time. */
export interface WaiverFile {
  /** Version of the file format. The default is 1. */
  readonly version?: 1
  readonly waivers: readonly WaiverEntry[]
}

/** An accepted finding, selected by check and targets or by fingerprint. */
export interface WaiverEntry {
  /** Unique in the file. */
  readonly id: string
  /** Check ID, or a glob such as `health/*`. Set either this or `fingerprint`. */
  readonly check?: string
  /** Fingerprint of a finding from a report: check, message, targets and key. */
  readonly fingerprint?: string
  /** Limits the waiver to these targets, for example `node=N3`, `partition=4`, `log=1` or `cluster`. Cannot be combined with `fingerprint`. */
  readonly targets?: readonly string[]
  /** Why the finding is accepted. */
  readonly reason: string
  /** Time of creation. It must not be in the future. */
  readonly created?: string
  /** The last day, or a time with `Z` or an offset. At most 180 days after `created`, or from now if `created` is not set. */
  readonly expires: string
  /** Who is responsible. */
  readonly owner?: string
  /** Ticket that tracks the problem. */
  readonly ticket?: string
  /** Highest accepted magnitude, at least 0. If not set, any magnitude is accepted. */
  readonly maxMagnitude?: number
  /** Highest accepted severity. The default is the severity of the check. */
  readonly severity?: Exclude<Severity, 'info'>
  /** The cluster: its name in the configuration or in Restate, the address through which it is read, or its fingerprint. If not set, the waiver applies to all clusters. */
  readonly cluster?: string
  /** The fingerprint of that cluster, from a report. It excludes other clusters with the same name or address. */
  readonly clusterFingerprint?: string
}
