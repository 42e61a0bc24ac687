/** Users paste the configurations in the changelog, so each must be valid at the top of their file. */
import { readFileSync, writeFileSync } from 'node:fs'
import { mebibyte, readLocatedYaml } from '@restate-preflight/config'
import { defineCheck, definePlugin, facts } from '@restate-preflight/core'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { configFile, enterWorkspace, run, writeJson } from './workspace.ts'

beforeEach(enterWorkspace)
afterEach(() => void vi.unstubAllGlobals())

/** What looks like a configuration, but belongs into another file. */
const ofOtherFiles = [
  // An input of the GitHub action.
  'force: true',
]

/** YAML blocks, and code in backticks that starts with a key and has a value. */
const listConfigurations = (markdown: string): readonly string[] =>
  Array.from(markdown.matchAll(/^ *```(\w*)\n(.*?)^ *```|`([^`]+)`/gms), ([, language, block, span = '']) =>
    language === undefined
      ? /^[$\w.-]+: +\S/.test(span)
        ? span
        : ''
      : /^ya?ml$/.test(language)
        ? block
        : '',
  ).filter((text): text is string => Boolean(text) && !ofOtherFiles.includes(text ?? ''))

/** Validates it on top of what the user already has: the addresses of the clusters, and the checks `acme/…` that it names. */
const validate = async (shown: string): Promise<string> => {
  const documents = await readLocatedYaml(shown, 'shown.yaml', {
    kind: 'a text',
    bytes: mebibyte,
    values: 1_000,
  })
  const clusters = 'invalidLine' in documents ? undefined : documents[0]?.fields?.get('clusters')?.fields
  const checks = [...new Set(shown.match(/\bacme\/[a-z-]+/g))].map((id) =>
    defineCheck({ id, should: 'it holds', facts: { services: facts.services }, run: () => undefined }),
  )
  vi.stubGlobal('acme', definePlugin('acme', checks))
  writeFileSync('acme.mjs', 'export default acme')
  const addressed = [...(clusters?.keys() ?? [])].map((name) => [name, { addresses: ['n1'] }] as const)
  writeJson('own.json', { plugins: ['./acme.mjs'], clusters: Object.fromEntries(addressed) })
  writeFileSync('shown.yaml', shown)
  writeJson(configFile, { $import: ['./own.json', './shown.yaml'] })
  return (await run('config validate')).stderr
}

const changelog = readFileSync(new URL('../../../../CHANGELOG.md', import.meta.url), 'utf8')

it.for([...new Set(listConfigurations(changelog))])('accepts %s', async (shown) => {
  expect(await validate(shown), 'Show the setting with all keys above it, or list it in ofOtherFiles').toBe(
    '',
  )
})

it('finds configurations in tables and blocks, and refuses one without the keys above it', async () => {
  const page =
    '| `--skip`, or `policy: { maxAge: 2h }` | `node:26` |\n\n```yaml\nfailOn: low\n```\n```sh\na: b\n```'
  expect(listConfigurations(page)).toEqual(['policy: { maxAge: 2h }', 'failOn: low\n'])
  expect(await validate('policy: { maxAge: 2h }')).toContain('RP1004')
})
