import { pluginTester } from '@restate-preflight/testkit/vitest'
import { deadlockKeys, fillSlots, removeHandler, withRelease } from '../test/locked-keys.ts'
import plugin from './plugin.ts'

pluginTester(plugin, {
  snapshots: [deadlockKeys(withRelease), fillSlots(withRelease), removeHandler(withRelease)],
})
