import { expect, it } from 'vitest'
import { checkLocation, historyName } from './location.ts'

it.each([
  'app:s3cr3t@host:5432/db',
  'app:s3/cr3t@host/history.db',
  'app@host/db',
  'db.example.com:5432/db',
  '[::1]:5432/db',
  'postgres:/app:s3cr3t@host/db',
  'postgresql//app:s3cr3t@host/db',
  'postgres:host/db',
  '"postgres://app:s3cr3t@host/db"',
  'jdbc:postgresql://host/db?password=s3cr3t',
  'host=db dbname=history',
  'Server=db;Pwd=s3cr3t',
  '$(DATABASE_URL)',
  '${DATABASE_URL}',
  'postgres://app:12/s3cr3t@host/db',
  'postgres://app:12/s3=cr3t@host/db',
])('%s is refused without its password', (location) => {
  expect(() => checkLocation(location)).toThrow(expect.objectContaining({ code: 'RP1243' }))
  expect(historyName(location)).not.toContain('cr3t')
})

it.each([
  'history.db',
  'postgres/history.db',
  './app:x@host:5432/db',
  '/var/lib/me@work/history',
  'me@work/history.db',
  'C:\\Users\\me@work\\history',
  'runs-10:30.db',
  ':memory:',
])('%s is a file', (location) => {
  expect(() => checkLocation(location)).not.toThrow()
  expect(historyName(location)).toBe(location)
})
