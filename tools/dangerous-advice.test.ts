import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import ts from 'typescript'
import { describe, expect, it } from 'vitest'

const root = fileURLToPath(new URL('..', import.meta.url))

const dangerousCommand = /'metadata',\s*'patch'|'--trim-log'|'--force'|'logs',\s*'trim'/
const dangerousText =
  /do not restart|do not stop any|keep all nodes running|(?<!not )\brestore .*from .*backup|metadata patch| --trim-log/i

/**
 * The steps in a source file that can destroy data or prevent a repair. The source is searched, because many steps exist only in certain
 * states: those that a check computes, those of the lifecycle and of errors, and those of `can-i`.
 */
const dangerousStepsIn = (source: string): readonly { line: number; isDeclared: boolean }[] => {
  if (!dangerousCommand.test(source) && !dangerousText.test(source)) return []
  const file = ts.createSourceFile('steps.ts', source, ts.ScriptTarget.Latest, true)
  const below = (node: ts.Node): readonly ts.Node[] => [node, ...node.getChildren().flatMap(below)]
  return below(file)
    .filter(isDangerous)
    .map((node) => ({
      line: file.getLineAndCharacterOfPosition(node.getStart()).line + 1,
      isDeclared: isDeclaredIn(ts.isPropertyAssignment(node.parent) ? node.parent.parent : node.parent),
    }))
}

const isDangerous = (node: ts.Node): boolean =>
  ts.isCallExpression(node)
    ? node.expression.getText() === 'restatectl' && dangerousCommand.test(node.getText())
    : (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) && dangerousText.test(node.getText())

const isDeclaredIn = (step: ts.Node): boolean =>
  ts.isObjectLiteralExpression(step) &&
  step.properties.some((property) => /^dangerous: (?!false)/.test(property.getText()))

describe('advice that can destroy data or prevent a repair', () => {
  it('is declared as dangerous wherever the product gives it', () => {
    const steps = globSync('{packages,plugins}/*/src/**/*.ts', { cwd: root })
      .filter((file) => !file.endsWith('.test.ts') && !file.startsWith('packages/local-cluster/'))
      // Its warning replaces the advice to restart, so it must never be withheld.
      .filter((file) => file !== 'packages/engine/src/report/restart-ban.ts')
      // It names subcommands, and has no steps.
      .filter((file) => file !== 'packages/core/src/advice/command-effects.ts')
      .flatMap((file) =>
        dangerousStepsIn(readFileSync(join(root, file), 'utf8')).map((step) => ({ file, ...step })),
      )
    expect(steps.filter(({ isDeclared }) => !isDeclared)).toEqual([])
    expect(steps.length).toBeGreaterThan(20)
  })

  it.each([
    [`const fix = ['Do not restart any node.', { text: 'Wait.', dangerous: true }]`, false],
    [`const step = { text: 'Trim:', command: restatectl('snapshots', 'create', '--trim-log') }`, false],
    [`const step = { text: 'Patch:', command: 'restatectl metadata patch', dangerous: false }`, false],
    [`const step = { text: 'Patch:', command: restatectl('metadata', 'patch'), dangerous: true }`, true],
  ])('is found in %s', (source, isDeclared) => {
    expect(dangerousStepsIn(source)).toEqual([{ line: 1, isDeclared }])
  })
})
