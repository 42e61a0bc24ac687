import { facts } from '@restate-preflight/core'
import { clusterBuilder, withLocalLogs } from '@restate-preflight/testkit'
import { pluginTester } from '@restate-preflight/testkit/vitest'
import plugin from './plugin.ts'

const withoutTable = () => clusterBuilder().set(facts.stored, null, 'partition_table')

pluginTester(plugin, {
  snapshots: [
    withLocalLogs(clusterBuilder(), { moved: [1] }).build(),
    withoutTable().build(),
    withoutTable()
      .change(facts.logs, (logs) => ({ ...logs, logs: [] }))
      .build(),
  ],
})
