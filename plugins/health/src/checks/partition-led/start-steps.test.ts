import { actionText, toAction } from '@restate-preflight/core/host'
import { expect, it } from 'vitest'
import { stepsToStart } from './start-steps.ts'

const withDestination = (destination: string | null) => ({ 'worker.snapshots.destination': destination })

it.each([
  ['no node has one', [withDestination(null), withDestination(null)], ['disk']],
  [
    'a node has one',
    [withDestination(null), withDestination('s3:#0c5f2d')],
    ['snapshot repository', 'empty prefix', 'disk'],
  ],
  [
    'a node may have one',
    [withDestination(null), undefined],
    ['disk', 'snapshot repository', 'empty prefix'],
  ],
])('names a snapshot repository only as far as it can exist: %s', (_, settings, suspects) => {
  const text = stepsToStart(settings).map(toAction).map(actionText).join(' ')
  expect(text.match(/disk|snapshot repository|empty prefix/g)).toEqual(suspects)
})
