import { restatectl } from '@restate-preflight/core'

/** The last step if a log has segments that Restate does not create itself. */
export const correctSegments = {
  text: 'bifrost_config was probably edited by hand. Correct only the wrong segments: an older copy lacks the newer ones. For <PATCH>, use a JSON patch in quotes. The command applies the change immediately, even with --dry-run:',
  command: restatectl('metadata', 'patch', '--key', 'bifrost_config', '--patch', '<PATCH>'),
  dangerous: true,
} as const
