import { defineCheck, facts, preflight } from '@restate-preflight/core'

export const envelopeVersionMatchesBody = defineCheck({
  id: 'consistency/envelope-version-matches-body',
  should: 'every metadata value has the same version as its store entry',
  tags: ['metadata', 'gate'],
  severity: 'critical',
  per: 'metadata-key',
  facts: { stored: facts.stored },
  settleMs: 0,
  messages: {
    'versions-differ': {
      keepNodesRunning: true,
      summary: '{key} {key|has|have} one version in the metadata store and another one in the value',
      details: '{key} {key|is|are} stored as version {envelope}, but the value has version {body}.',
      impact:
        'Nodes cannot read or change {key}. They still report ALIVE, but a node that is restarted does not come back up.',
      fix: [
        {
          text: 'Do not restart any node. Stop whatever writes to the metadata store directly.',
          dangerous: true,
        },
        {
          text: 'Ask the Restate team for help to restore {key}. It cannot be patched, because the versions differ. To show the value:',
          command: preflight('metadata', 'get', '{key}'),
        },
      ],
    },
  },
  run({ target, facts, report, unknown, notApplicable }) {
    const { stored } = facts
    if (stored === null) return notApplicable('the key does not exist')
    if (stored.notUnpacked !== undefined) return notApplicable('the value was not unpacked')
    if (stored.bodyVersion === null) return notApplicable('the value cannot be decoded')
    if (stored.version === null) return unknown('the metadata store returned no version')
    if (stored.version === stored.bodyVersion) return
    report('versions-differ', { key: target.id, envelope: stored.version, body: stored.bodyVersion })
  },
})
