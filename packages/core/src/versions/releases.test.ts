import { expect, it } from 'vitest'
import { settingNames } from '../model/index.ts'
import { hasAbility, isBefore, minorOf, releasesBetween, releasesOfMinor } from './lookup.ts'
import { releases } from './releases.ts'

const versions = releases.map(({ version }) => version)

it('lists each version once, oldest first', () => {
  expect(versions.slice(1).filter((version, index) => !isBefore(versions[index] ?? '', version))).toEqual([])
})

it('has the way to each minor version, and the way back, in its first row', () => {
  const firsts = releases.slice(1).filter((release) => release === releasesOfMinor(release.version)[0])
  expect(releases.filter(({ reachedFrom, wayBack }) => reachedFrom ?? wayBack)).toEqual(firsts)
  for (const { version, reachedFrom = '', wayBack } of firsts)
    expect([minorOf(reachedFrom), minorOf(wayBack?.version ?? '')]).toEqual(
      Array(2).fill(minorOf(version, -1)),
    )
})

it('only changes settings that are read from the nodes, since they report them', () => {
  const names = releases
    .filter(({ version }) => hasAbility(version, 'settings-table'))
    .flatMap(({ settings = [] }) => settings.map(({ name }) => name))
  expect(settingNames).toEqual(expect.arrayContaining(names))
})

it.each([
  ['1.7.9', '1.7.10', true],
  ['1.10.0', '1.9.0', false],
  ['v1.7.3-rc.1', '1.7.3', false],
  ['1.7', '1.7.1', true],
  [null, '1.6.0', true],
  ['main', '1.6.0', false],
])('compares %s with %s', (version, other, expected) => {
  expect(isBefore(version, other)).toBe(expected)
})

it('passes the rows after the start of an upgrade, up to its target', () => {
  expect(releasesBetween('1.7.12', '1.8.0').map(({ version }) => version)).toEqual([
    '1.7.13',
    '1.7.14',
    '1.8.0',
  ])
})
