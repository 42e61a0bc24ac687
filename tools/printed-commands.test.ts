import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isWrite, listEffects } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '..')

const findAll = (files: string, pattern: RegExp) =>
  globSync(files, { cwd: root })
    .filter((file) => !/\.test\.ts$|local-cluster/.test(file))
    .flatMap((file) =>
      [...readFileSync(join(root, file), 'utf8').matchAll(pattern)].map(([command]) => ({
        text: file,
        command,
      })),
    )

it('knows what each restatectl command in the source does', () => {
  const steps = findAll('{packages,plugins}/*/src/**/*.ts', /\brestatectl\([^)]*/g).map(
    ({ text, command }) => ({
      text,
      command: command.replace('{kind}', 'placement').replaceAll(/[(',\s]+/g, ' '),
    }),
  )
  expect(steps.length).toBeGreaterThan(50)
  const unlisted = steps
    .filter((step) => listEffects(step).some(({ changes }) => changes === 'unknown'))
    .map(({ text }) => text)
  // It shares the words of `metadata patch` and `put` with its scripts.
  expect([...new Set(unlisted)]).toEqual(['plugins/consistency/src/repairs.ts'])
})

it('has no write on the page of a check or an error that runs with an example ID', () => {
  const writes = findAll(
    '{plugins/*/src/checks/*,docs/reference/errors}/*.md',
    /restatectl\s[a-z-][^`]*/g,
  ).filter(isWrite)
  expect(writes.length).toBeGreaterThan(10)
  expect(writes.filter(({ command }) => /\bN\d|(?<!replication|:)\s\d/.test(command))).toEqual([])
})
