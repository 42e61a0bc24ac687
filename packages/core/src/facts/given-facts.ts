/**
 * The built-in facts that come from the user, not from the cluster.
 * @packageDocumentation
 */

import type { OutageLimit, PlannedStep } from '../model/index.ts'
import { builtInFact } from './fact-origin.ts'

/** The part of `facts` that comes from the configuration and the command. */
export const givenFacts = {
  outageLimits: builtInFact<readonly OutageLimit[], 'cluster'>({
    id: 'run.outage-limits',
    per: 'cluster',
    summary: 'when the calls of a handler are an outage, if the configuration sets it (outages)',
    reads: [],
  }),
  etcdLimit: builtInFact<number, 'cluster'>({
    id: 'run.etcd-limit',
    per: 'cluster',
    summary:
      'the size in bytes from which etcd refuses a request, if the configuration states it (etcdMaxRequestBytes)',
    reads: [],
  }),
  step: builtInFact<PlannedStep, 'cluster'>({
    id: 'run.step',
    per: 'cluster',
    summary:
      'the question of can-i, plan, the guard, or the profile pre-deploy or maintenance; a check that declares it runs only there',
    reads: [],
  }),
} as const
