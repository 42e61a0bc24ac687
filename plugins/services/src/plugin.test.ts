import { facts } from '@restate-preflight/core'
import { failingCalls, invocations, openCalls } from '@restate-preflight/testkit'
import { pluginTester } from '@restate-preflight/testkit/vitest'
import { deadlockKeys, fillSlots, removeHandler, withRelease } from '../test/locked-keys.ts'
import { afterFix, withCart, withFutureCalls } from '../test/with-services.ts'
import plugin from './plugin.ts'

pluginTester(plugin, {
  snapshots: [
    deadlockKeys(withRelease),
    fillSlots(withRelease),
    removeHandler(withRelease),
    withFutureCalls(),
    withCart().set(facts.invocations, invocations([openCalls({ deployment: 'dp_removed' })])),
    afterFix(failingCalls({ deployment: 'dp_0', code: 'RT0010', kind: 'unreachable' })),
  ],
})
