import { facts } from '@restate-preflight/core'
import type { PodView } from '@restate-preflight/core/model'
import { clusterBuilder } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { withPods } from '../../../test/pods.ts'
import { podsRun } from './pods-run.ts'

const lastExit = { reason: 'Error', exitCode: 1, at: null }
const crashing = { status: 'CrashLoopBackOff', lastExit }
const pending = { status: 'Pending' }
const silent = (...pods: readonly Partial<PodView>[]) =>
  withPods(clusterBuilder().down('N1').down('N2').down('N3'), pods)

checkTester(podsRun, {
  passes: [
    { name: 'one pod that crashes', snapshot: withPods(clusterBuilder().down('N3'), [{}, {}, crashing]) },
  ],
  finds: [
    {
      name: 'pods that all crash',
      snapshot: silent(crashing, crashing, { status: 'Error', lastExit }),
      findings: [
        {
          message: 'all-fail',
          targets: ['cluster'],
          data: { pods: 'restate-0 and restate-1 (CrashLoopBackOff); restate-2 (Error)' },
        },
      ],
    },
    {
      name: 'a missing image',
      snapshot: silent({ status: 'ImagePullBackOff' }, pending),
      findings: [{ message: 'all-fail', targets: ['cluster'] }],
    },
  ],
  unknown: [
    { name: 'pods that cannot be listed', snapshot: silent().lose(facts.pods), targets: ['cluster'] },
  ],
  skipped: [
    { name: 'a cluster outside of Kubernetes', snapshot: clusterBuilder() },
    { name: 'pods that are starting', snapshot: silent(pending, { status: 'ContainerCreating' }) },
    { name: 'a running pod that cannot be reached', snapshot: silent(crashing, crashing, {}) },
  ],
})
