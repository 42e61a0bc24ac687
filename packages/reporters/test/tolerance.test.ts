import { clusterBuilder } from '@restate-preflight/testkit'
import { expect, it } from 'vitest'
import { statusPretty } from '../src/index.ts'
import { reportOf } from './scenarios.ts'

it('the status shows every single node that the cluster cannot lose', () => {
  const snapshot = clusterBuilder({ nodes: 2 }).build()
  expect(statusPretty(reportOf({ snapshot }))).toContain(
    'survives    only with n1 (N1) and n2 (N2) (metadata store, logs)',
  )
})
