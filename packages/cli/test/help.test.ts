import { expect, it } from 'vitest'
import { commands } from '../src/commands.ts'
import { commandGroups } from '../src/help/tasks.ts'

it('every command belongs to a task', () => {
  expect(new Set(Object.values(commandGroups).flat())).toEqual(
    new Set(Object.keys(commands).map((id) => id.split(':')[0])),
  )
})
