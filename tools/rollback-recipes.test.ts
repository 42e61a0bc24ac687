import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parse } from 'yaml'

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../docs', path), 'utf8')
const gitlab = parse(read('examples/recipes/gitlab-ci-service.yml')) as Record<
  'preflight' | 'verify',
  { readonly before_script?: unknown; readonly script: readonly string[] }
>

describe.each([
  ['the shell', /```sh\n(.*?)```/s.exec(read('how-to/gate-a-service-deployment.md'))?.[1] ?? ''],
  ['GitLab', gitlab.verify.script.join('\n')],
])('the recipe for %s', (_, recipe) => {
  it.each([0, 1, 2, 3, 143])('keeps exit code %i of verify, and rolls back only after 1', (code) => {
    const programs = `npx() { case $* in *verify*) return ${code} ;; *rollback.sh) echo back; return 2 ;; esac; }`
    const script = recipe
      .replaceAll(/\b(?=(?:docker|restate|restate-preflight|sh) )/g, 'npx ')
      .replaceAll('.npx ', '.')
    const { status, stdout } = spawnSync('sh', ['-ec', `${programs}\n${script}`], { encoding: 'utf8' })
    expect([status, stdout]).toEqual([code, code === 1 ? 'back\n' : ''])
  })
})

it('the recipe for GitHub rolls back only after exit code 1', () => {
  expect(read('how-to/use-in-github-actions.md').match(/if: .*/g)).toEqual([
    "if: failure() && steps.verify.outputs.exit-code == '1'",
  ])
})

it('the recipe for GitLab installs the imported configuration for verify', () => {
  expect(gitlab.verify.before_script).toEqual(gitlab.preflight.before_script)
})
