import { isolating } from '../../vitest.base.ts'

export default isolating('test/input.test.ts', 'test/several-addresses.test.ts')
