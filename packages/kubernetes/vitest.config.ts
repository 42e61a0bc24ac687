import { isolating } from '../../vitest.base.ts'

export default isolating('src/api.test.ts')
