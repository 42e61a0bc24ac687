import { defineCheck, facts, isSilence, type CertificateValidity } from '@restate-preflight/core'
import { dayMs, errorCodes, periodText } from '@restate-preflight/core/helpers'

const hidden =
  'No other node and no client can open a connection to {node}. Open connections still work, so the problem can remain hidden until a node restarts.'

export const certificatesValid = defineCheck({
  id: 'health/certificates-valid',
  should: 'the TLS certificates of all nodes are valid and do not expire soon',
  tags: ['network', 'nodes'],
  severity: 'high',
  per: 'node',
  facts: { advertised: facts.advertised },
  absence: { judged: ['advertised'] },
  settleMs: 0,
  explains: [errorCodes.certificateForAnotherHost, errorCodes.certificateOutOfDate],
  options: {
    soonDays: {
      type: 'integer',
      default: 30,
      minimum: 1,
      maximum: 3_650,
      summary: 'report certificates that expire in fewer than this number of days',
    },
    urgentDays: {
      type: 'integer',
      default: 7,
      minimum: 0,
      maximum: 3_650,
      summary: 'number of days before expiry from which the severity is high instead of medium',
    },
  },
  messages: {
    'expires-soon': {
      summary: 'The TLS {node|certificate|certificates} of {node} {node|expires|expire} soon',
      details: 'The certificate of {node} is valid until {validTo} ({remaining} left).',
      impact:
        'From then on, no other node and no client can open a connection to {node}. A cluster whose certificates all expire at once stops.',
      fix: [
        'Renew the {node|certificate|certificates} of {node}, and replace `tls.cert-file` and `tls.key-file`. Restate loads the new files within `tls.refresh-interval` (1 h by default), without a restart.',
        'If they are renewed automatically, find out why this did not happen.',
      ],
    },
    'not-valid': {
      summary: 'The TLS {node|certificate|certificates} of {node} {node|is|are} not valid at this time',
      details: '{error}.',
      impact: hidden,
      fix: [
        'Renew the {node|certificate|certificates} of {node}, and replace `tls.cert-file` and `tls.key-file`. Restate loads the new files within `tls.refresh-interval` (1 h by default), without a restart.',
        'If the {node|certificate is|certificates are} valid, correct the clock of this machine.',
      ],
    },
    'other-host': {
      summary: 'The TLS {node|certificate|certificates} of {node} {node|is|are} for another host',
      details: '{error}.',
      impact: hidden,
      fix: [
        'Issue a certificate for the host in the advertised {node|address|addresses} of {node}, and replace `tls.cert-file` and `tls.key-file`. Restate loads the new files within `tls.refresh-interval` (1 h by default), without a restart.',
        'If the nodes check `tls.allowed-subject-names` instead of hosts, set `tls.anyHost` to `true` for the cluster in the configuration of restate-preflight.',
        {
          text: 'If the certificate is right, correct `advertised-address` (RESTATE_ADVERTISED_ADDRESS) of {node}, and restart {node|it|them}.',
          tasks: ['configure'],
        },
      ],
    },
  },
  run({ target, nodes, now, options, look, nameOf, report, unknown, notApplicable }) {
    const node = target.id
    const address = nodes.find(({ key }) => key === node)?.address ?? ''
    if (address.startsWith('http:')) return notApplicable(`${nameOf(node)} does not use TLS`)
    const advertised = look('advertised')
    if (advertised.status === 'unavailable') {
      const { error } = advertised
      if (error.code === errorCodes.certificateOutOfDate)
        return report('not-valid', { node, error: error.message })
      if (error.code === errorCodes.certificateForAnotherHost)
        return report('other-host', { node, error: error.message })
      return isSilence(error)
        ? notApplicable(`${nameOf(node)} does not answer: see health/node-alive`)
        : unknown(error)
    }
    const { certificate } = advertised.value
    if (certificate === undefined) return notApplicable(`${nameOf(node)} does not use TLS`)
    const { validTo } = certificate
    const remainingMs = Date.parse(validTo) - Date.parse(now)
    const isBelow = (days: number, share: number) =>
      remainingMs < Math.min(days * dayMs, share * lifetimeMs(certificate))
    if (!isBelow(options.soonDays, 1 / 4)) return
    const severity = isBelow(options.urgentDays, 1 / 10) ? 'high' : 'medium'
    report('expires-soon', { node, validTo, remaining: periodText(remainingMs) }, { severity })
  },
})

/** Certificates that are valid for days or hours are renewed later than others, but long before the last quarter of this time. */
const lifetimeMs = ({ validFrom, validTo }: CertificateValidity): number =>
  Date.parse(validTo) - Date.parse(validFrom)
