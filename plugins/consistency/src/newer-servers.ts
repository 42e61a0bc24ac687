import { findNewerVersion } from '@restate-preflight/core/helpers'
import type { NodesConfiguration } from '@restate-preflight/core/model'

/** A registered version of Restate whose minor version is newer than all known ones, so that it may have other rules for its metadata. */
export const newerVersionIn = ({ nodes }: NodesConfiguration): string | undefined =>
  findNewerVersion(nodes.map(({ binaryVersion }) => binaryVersion))
