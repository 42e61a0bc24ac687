import { expect, it } from 'vitest'
import { deploymentsIn } from './registry.ts'

it.each([
  ['remote', 'https://ci:hunter2@git.example.com/shop.git', '***'],
  ['build', 'https://ci.example.com/7?key=hunter2', '***'],
  ['deploy-token', 'hunter2', '***'],
  ['remote', 'git@example.com:shop.git', 'git@example.com:shop.git'],
  ['github.commit.sha', '18532c08', '18532c08'],
])('keeps the metadata %s=%s as %s', (name, value, kept) => {
  const raw = {
    id: 'dp_1',
    uri: 'http://cart/',
    created_at: '2026-01-01',
    services: [],
    metadata: { [name]: value },
  }
  expect(deploymentsIn({ deployments: [raw] })[0]?.flags).toEqual([`--metadata=${name}=${kept}`])
})
