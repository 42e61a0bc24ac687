import { expect, it } from 'vitest'
import { dialable } from './registered-address.ts'

// `parse_uri` in crates/types/src/net/address.rs
it.each([
  ['http://10.0.0.1:5122/', 'http://10.0.0.1:5122'],
  ['http://[fd00::1]:5122/', 'http://[fd00::1]:5122'],
  ['10.0.0.1', 'http://10.0.0.1:5122'],
  ['http://n1.example/', 'http://n1.example:80'],
  ['https://n1.example', 'https://n1.example:443'],
  ['https://[fd00::1]/', 'https://[fd00::1]:443'],
  ['unix:/restate-data/n1/fabric.sock', 'unix:/restate-data/n1/fabric.sock'],
  ['unix:restate-data/n1/fabric.sock', undefined],
])('reads the advertised address %s as Restate does', (address, url) => {
  expect(dialable(address)?.url).toBe(url)
})
