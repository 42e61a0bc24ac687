import { expect, it } from 'vitest'
import { errorText } from './error-text.ts'

it.each([
  [
    "error when calling 'http://ann:s3cr3t@cart:9080/v1?key=s3cr3t': unable to reach the remote endpoint.\nReason: s3cr3t",
    "error when calling 'http://***@cart:9080/v1': unable to reach the remote endpoint.",
  ],
  ['no answer from postgres://ann:s3@cr/3t@db/shop.', 'no answer from postgres://***@db/shop.'],
  ['(https://a/?to=a@b&key=s3cr3t), https://b#s3cr3t failed', '(https://a/), https://b failed'],
  ['redis://ann:s3?cr3t@db is down', 'redis://*** is down'],
  ['jdbc:sqlserver://db:1433;password=s3cr3t refused', 'jdbc:sqlserver://db:1433;password=*** refused'],
  ['http://[::1]:9080/ and http://cart:9080', 'http://[::1]:9080/ and http://cart:9080'],
  ['is 3 > 2? ask ann@example.com', 'is 3 > 2? ask ann@example.com'],
])('cleans %j', (text, expected) => {
  expect(errorText(text)).toBe(expected)
})

it.each(['ann:s3cr', 'ann:1234'])('hides the password of a URL that a query has cut after %s', (rest) => {
  expect(errorText(`${'x'.repeat(284)} http://${rest}`)).toMatch(/x http:\/\/\*\*\*$/)
})

it('cleans a URL before it shortens the text', () => {
  expect(errorText(`${'x'.repeat(280)} http://ann:s3cr3t-and-more@cart/ ${'y'.repeat(50)}`)).toMatch(
    /^x{280} http:\/\/\*\*\*@cart\/ yy$/,
  )
})
