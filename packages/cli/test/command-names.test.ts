import { describe, expect, it } from 'vitest'
import { commands } from '../src/commands.ts'

describe('command names', () => {
  it('are parsed without reading stdin', () => {
    const args = Object.entries(commands).flatMap(([id, { args: ofCommand }]) =>
      Object.entries<{ readonly ignoreStdin?: boolean }>(ofCommand).map(([name, { ignoreStdin }]) => ({
        id,
        name,
        ignoreStdin,
      })),
    )
    expect(args.filter(({ ignoreStdin }) => ignoreStdin !== true)).toEqual([])
  })

  it('have a description that is wrapped by the help, not in the source', () => {
    const descriptions = Object.values(commands).map((command): string => command.description ?? '')
    expect(descriptions.filter((text) => /\S\n\S/.test(text))).toEqual([])
  })

  it('have a summary', () => {
    expect(Object.values(commands).filter(({ summary }) => !summary)).toEqual([])
  })
})
