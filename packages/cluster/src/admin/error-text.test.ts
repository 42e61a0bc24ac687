import { expect, it } from 'vitest'
import { errorText } from './error-text.ts'

it('keeps the first line, without secrets', () => {
  expect(
    errorText(
      "error when calling 'http://ann:s3cr3t@cart:9080/v1?key=s3cr3t': Bearer s3cr3t.\nReason: s3cr3t",
    ),
  ).toBe("error when calling 'http://***@cart:9080/v1?key=***': Bearer ***")
})

it.each(['ann:s3cr', 'ann:1234'])('hides the password of a URL that a query has cut after %s', (rest) => {
  expect(errorText(`${'x'.repeat(284)} http://${rest}`)).toMatch(/x http:\/\/\*\*\*$/)
})

it('cleans a URL before it shortens the text', () => {
  expect(errorText(`${'x'.repeat(280)} http://ann:s3cr3t-and-more@cart/ ${'y'.repeat(50)}`)).toMatch(
    /^x{280} http:\/\/\*\*\*@cart\/ yy$/,
  )
})
