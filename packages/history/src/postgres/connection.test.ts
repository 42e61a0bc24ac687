import { expect, it } from 'vitest'
import { postgresConnection } from './connection.ts'

it.each([
  ['?sslmode=require', '?sslmode=verify-full'],
  ['?sslrootcert=ca.pem&sslmode=verify-ca&a=b', '?sslrootcert=ca.pem&sslmode=verify-full&a=b'],
  ['?sslmode=disable', '?sslmode=disable'],
  ['?sslmode=no-verify', '?sslmode=no-verify'],
  ['?uselibpqcompat=true&sslmode=require', '?uselibpqcompat=true&sslmode=require'],
])('connects with %s as with %s', (given, used) => {
  expect(postgresConnection(`postgres://db/a${given}`).connectionString).toBe(`postgres://db/a${used}`)
})
