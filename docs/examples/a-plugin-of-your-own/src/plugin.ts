import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { definePlugin } from 'restate-preflight'
import { nodeRoles } from './checks/node-roles.ts'

const { version } = createRequire(import.meta.url)('../package.json') as { version: string }

/** The documentation of a check: `restate-preflight explain acme/node-roles` prints it. */
const pageFile = (checkId: string): URL =>
  new URL(`../src/checks/${checkId.replace('acme/', '')}.md`, import.meta.url)

export default definePlugin('acme', [nodeRoles], {
  name: 'a-plugin-of-your-own',
  version,
  page: (checkId) => readFile(pageFile(checkId), 'utf8'),
})
