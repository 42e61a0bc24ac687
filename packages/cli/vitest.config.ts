import { isolating } from '../../vitest.base.ts'

export default isolating(
  'test/snapshots.fuzz.test.ts',
  'test/standard-streams.test.ts',
  'test/wiring/lost-output.test.ts',
)
