/**
 * The fact about the restarts that a run has seen.
 * @packageDocumentation
 */

import { builtInFact } from './fact-origin.ts'

/** The restarts of a node that a run has seen. */
export interface Restarts {
  readonly count: number
  /** How long the node was watched, at most two minutes. */
  readonly seconds: number
}

/** `facts.restarts`. The run adds it from all its reads, not only from the re-checks. */
export const restarts = builtInFact<Restarts, 'node'>({
  id: 'run.restarts',
  per: 'node',
  summary: 'how often the node has restarted between the reads of the run; only for nodes that have',
  reads: [],
})
