import { errorRecord, facts } from '@restate-preflight/core'
import { clusterBuilder, testTime } from '@restate-preflight/testkit'
import { checkTester } from '@restate-preflight/testkit/vitest'
import { certificatesValid } from './certificates-valid.ts'

const dayMs = 86_400_000
const address = 'https://n3.example:5122'

/** N3 has a certificate that is valid for `lifetime` days, with `left` days remaining. */
const expiring = (left: number, lifetime = 365) => {
  const validTo = Date.parse(testTime) + left * dayMs
  const certificate = {
    validFrom: new Date(validTo - lifetime * dayMs).toISOString(),
    validTo: new Date(validTo).toISOString(),
  }
  return secured().change(facts.advertised, (contact) => ({ ...contact, address, certificate }), 'N3')
}

/** N3 advertises an address with TLS. */
const secured = () =>
  clusterBuilder().nodes((nodes) => nodes.map((node) => (node.key === 'N3' ? { ...node, address } : node)))

checkTester(certificatesValid, {
  passes: [
    { name: 'a certificate that is valid for another 31 days', snapshot: expiring(31) },
    { name: 'the last third of a certificate for 30 days', snapshot: expiring(10, 30) },
    { name: 'the last third of a certificate for a day', snapshot: expiring(1 / 3, 1) },
  ],
  finds: [
    {
      name: 'a certificate that is valid for another 29 days',
      snapshot: expiring(29),
      findings: [
        { message: 'expires-soon', severity: 'medium', targets: ['N3'], data: { remaining: '29 days' } },
      ],
    },
    {
      name: 'a certificate that is valid for another 6 days',
      snapshot: expiring(6),
      findings: [
        { message: 'expires-soon', severity: 'high', targets: ['N3'], data: { remaining: '6 days' } },
      ],
    },
    {
      name: 'a certificate for a day that should have been renewed',
      snapshot: expiring(1 / 12, 1),
      findings: [
        { message: 'expires-soon', severity: 'high', targets: ['N3'], data: { remaining: '2 hours' } },
      ],
    },
    {
      name: 'as many remaining days as configured',
      snapshot: expiring(59),
      options: { soonDays: 60 },
      findings: [{ message: 'expires-soon', severity: 'medium', targets: ['N3'] }],
    },
    {
      name: 'a certificate that has expired',
      snapshot: secured().lose(
        facts.advertised,
        'N3',
        errorRecord('RP2204', { target: address, message: `${address}: the certificate is not valid` }),
      ),
      findings: [
        {
          message: 'not-valid',
          severity: 'high',
          targets: ['N3'],
          data: { error: `${address}: the certificate is not valid` },
        },
      ],
    },
    {
      name: 'a certificate for another host',
      snapshot: secured().lose(
        facts.advertised,
        'N3',
        errorRecord('RP2203', { target: address, message: `${address}: it is for DNS:n4.example` }),
      ),
      findings: [
        {
          message: 'other-host',
          severity: 'high',
          targets: ['N3'],
          data: { error: `${address}: it is for DNS:n4.example` },
        },
      ],
    },
  ],
  unknown: [
    {
      name: 'a certificate of an untrusted authority, which was not read',
      snapshot: secured().lose(facts.advertised, 'N3', 'RP2202'),
      targets: ['N3'],
    },
  ],
  skipped: [
    { name: 'nodes that do not use TLS', snapshot: clusterBuilder() },
    { name: 'a node that does not answer', snapshot: secured().down('N3') },
  ],
})
