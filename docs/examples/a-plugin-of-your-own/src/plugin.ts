import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { definePlugin } from 'restate-preflight'
import { enoughWorkers } from './checks/enough-workers.ts'

const { version } = createRequire(import.meta.url)('../package.json') as { version: string }

/** The documentation of a check: `restate-preflight explain acme/enough-workers` prints it. */
const pageFile = (checkId: string): URL =>
  new URL(`../src/checks/${checkId.replace('acme/', '')}.md`, import.meta.url)

export default definePlugin('acme', [enoughWorkers], {
  name: 'a-plugin-of-your-own',
  version,
  page: (checkId) => readFile(pageFile(checkId), 'utf8'),
})
