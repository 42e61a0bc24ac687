import { describe, expect, it } from 'vitest'
import { outputsForAll, parseOutputs } from '../src/output/outputs.ts'

const formats = ['pretty', 'json'] as const

describe('parseOutputs', () => {
  it.each([
    [[], [{ format: 'pretty', file: null }]],
    [['json'], [{ format: 'json', file: null }]],
    [
      ['pretty', 'json=a=b.json'],
      [
        { format: 'pretty', file: null },
        { format: 'json', file: 'a=b.json' },
      ],
    ],
  ])('reads %j', (values, outputs) => {
    expect(parseOutputs(values, formats)).toEqual(outputs)
  })

  it.each([
    [['pdf'], 'Unknown format "pdf"'],
    [['json='], 'Missing file name in -o json='],
    [['jsn'], 'Did you mean "json"?'],
    [['json', 'pretty'], 'Only one format can be written to stdout'],
    [['json=a', 'pretty=a'], 'Two formats are written to the same file: a.'],
    [['json=a', 'pretty=./a'], 'Two formats are written to the same file: ./a.'],
  ])('refuses %j', (values, message) => {
    expect(() => parseOutputs(values, formats)).toThrow(message)
  })
})

describe('outputsForAll', () => {
  it('accepts the formats of --all, and names them if another one is requested', () => {
    const json = [{ format: 'json', file: 'a.json' }]
    expect(outputsForAll(json, formats)).toEqual(json)
    expect(() => outputsForAll([{ format: 'junit', file: null }], formats)).toThrow(
      '--all does not support the format "junit". Use one of: pretty, json.',
    )
  })
})
