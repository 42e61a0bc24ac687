import { expect, it } from 'vitest'
import { subjectOf } from '../src/commands/can-i/subject.ts'
import { questionIn, questions } from '../src/help/questions.ts'
import { commandGroups } from '../src/help/tasks.ts'
import { commandNames } from '../src/help/command-names.ts'

it('every command belongs to a task', () => {
  expect(new Set(Object.values(commandGroups).flat())).toEqual(
    new Set(commandNames.map((name) => name.split(' ')[0])),
  )
})

it.each(questions)('can-i $name takes the flags in its help', ({ name, flags }) => {
  const given = Object.fromEntries(flags.map((flag) => [flag, true]))
  expect(subjectOf(name.split(' '), given, false).step).toBe(name)
})

it.each([
  ['can-i --help', undefined],
  ['can-i remove n1 -h', 'remove'],
  ['can-i remove deployments --help', 'remove deployment'],
  ['can-i -s n1:5122 stop --help', 'stop'],
])('%s asks about %s', (line, name) => {
  expect(questionIn(line.split(' '))?.name).toBe(name)
})
