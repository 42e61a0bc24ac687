import assert from 'node:assert/strict'
import { type Check, type FindingDraft, nodeNames, type Snapshot, type Target } from '@restate-preflight/core'
import { type Judgement, type Outcome, findOutcomeOutsideScope, toAction } from '@restate-preflight/core/host'
import { satisfies } from 'semver'
import { snapshotOf, type Case, type CheckTable, type ExpectedFinding } from './check-table.ts'
import { draftsOf, messageIdOf, checkMistakesIn, observe } from './observed.ts'
import { tableProblems } from './table-problems.ts'
import { withoutNodeNames, wordingProblems } from './wording.ts'

/** `describe` and `it` of the test runner: vitest or node:test. */
export interface TestRunner {
  /** A group of tests. */
  describe(name: string, body: () => void): void
  /** A test. It fails if its body throws an error. */
  it(name: string, body: () => void): void
}

/**
 * Tests a check with a table of cases. The tests also fail if two cases have the same name or input, if a case asserts texts instead
 * of message IDs and data, if the cases do not cover all declared facts and messages, if the check reads an undeclared fact or
 * changes its input, or if its messages are hard to read for one or several targets. They also fail if a message shows a node ID
 * without its name.
 */
export const testCheck = ({ describe, it }: TestRunner, check: Check, table: CheckTable): void => {
  describe(check.id, () => {
    const reads = new Set<string>()
    const found = new Set<string>()
    const leftOut = new Set<string>()
    const judge = (testCase: Case): readonly Judgement[] => {
      const snapshot = snapshotOf(testCase)
      const outside = createScopeRule(check, snapshot)
      const { judgements, readings } = observe(check, snapshot, testCase.options, (target) => {
        const outcome = outside(target)
        if (outcome?.kind === 'skipped') leftOut.add(target.id)
        return outcome
      })
      for (const { name } of [...readings.values()].flat()) reads.add(name)
      for (const { message } of draftsOf(judgements)) found.add(message)
      assert.deepEqual(checkMistakesIn(judgements), [], 'the check must not throw')
      return judgements
    }

    for (const testCase of table.passes) {
      it(`passes ${testCase.name}`, () => {
        const judgements = judge(testCase)
        assert.deepEqual(draftsOf(judgements).map(comparable), [], 'expected no findings')
        assert.deepEqual(unknownIn(judgements), [], 'expected no unknown targets')
        assert.ok(
          judgements.some(({ outcome }) => outcome.kind === 'pass'),
          'expected at least one target to pass',
        )
      })
    }
    for (const testCase of table.finds) {
      it(`finds ${testCase.name}`, () => {
        assert.deepEqual(
          draftsOf(judge(testCase)).map((draft, index) => comparable(draft, testCase.findings[index])),
          testCase.findings.map((expected) =>
            typeof expected === 'string'
              ? expected
              : { severity: check.severity, targets: ['cluster'], ...expected },
          ),
        )
        assert.notEqual(testCase.findings.length, 0, 'expected at least one finding')
      })
    }
    for (const testCase of table.unknown ?? []) {
      it(`is unknown for ${testCase.name}`, () => {
        const judgements = judge(testCase)
        assert.deepEqual(draftsOf(judgements).map(comparable), [], 'expected no findings')
        assert.deepEqual(unknownIn(judgements), testCase.targets)
      })
    }
    for (const testCase of table.skipped ?? []) {
      it(`skips ${testCase.name}`, () => {
        const judgements = judge(testCase)
        const skipped = judgements.filter(({ outcome }) => outcome.kind === 'skipped')
        assert.deepEqual(
          skipped.map(({ target }) => target.id),
          testCase.targets ?? judgements.map(({ target }) => target.id),
        )
        for (const { outcome } of testCase.reason === undefined ? [] : skipped)
          assert.deepEqual(outcome, { kind: 'skipped', reason: testCase.reason })
        assert.notEqual(skipped.length, 0, 'expected at least one skipped target')
      })
    }
    it('has readable messages', () => {
      const drafts = table.finds.map((testCase) => draftsOf(judge(testCase)))
      assert.deepEqual([...new Set(drafts.flatMap((own) => wordingProblems(check, own)))], [])
    })
    // Checks without `messages` are usually internal to one team, so this rule does not apply.
    if (Object.keys(check.messages).length > 0) {
      it('shows nodes with their names', () => {
        const texts = [...table.finds, ...(table.unknown ?? []), ...(table.skipped ?? [])].flatMap(
          (testCase) => withoutNodeNames(judge(testCase), nodeNames(snapshotOf(testCase).nodes)),
        )
        assert.deepEqual([...new Set(texts)], [], 'use `nameOf` for the nodes in these texts')
      })
    }
    it('has complete test cases', () => {
      assert.deepEqual(tableProblems(check, table, { reads, found, leftOut }), [])
    })
  })
}

const unknownIn = (judgements: readonly Judgement[]): readonly string[] =>
  judgements.filter(({ outcome }) => outcome.kind === 'unknown').map(({ target }) => target.id)

/** Only the expected properties, so that a table contains only what matters. */
const comparable = (draft: FindingDraft, expected: unknown) => {
  if (typeof expected !== 'object' && 'summary' in draft.data) return draft.data['summary']
  const { service, magnitude, follows, data, commands } = (
    typeof expected === 'object' ? expected : {}
  ) as Partial<ExpectedFinding>
  return {
    severity: draft.severity,
    message: messageIdOf(draft),
    targets: draft.targets.map(({ id }) => id),
    ...(service === undefined ? {} : { service: draft.service }),
    ...(magnitude === undefined ? {} : { magnitude: draft.magnitude }),
    ...(follows === undefined
      ? {}
      : { follows: draft.follows.map(({ check, target }) => `${check} ${target.id}`) }),
    ...(data === undefined
      ? {}
      : { data: Object.fromEntries(Object.keys(data).map((name) => [name, draft.data[name]])) }),
    ...(commands === undefined
      ? {}
      : { commands: (draft.texts.fix ?? []).flatMap((step) => toAction(step).command ?? []) }),
  }
}

/** The outcomes for targets that a check does not apply to, as in a run; see `findOutcomeOutsideScope`. */
const createScopeRule =
  (check: Check, snapshot: Snapshot) =>
  (target: Target): Outcome | null =>
    findOutcomeOutsideScope(check, snapshot, target, (version, range) =>
      satisfies(version, range, { includePrerelease: true }),
    )
