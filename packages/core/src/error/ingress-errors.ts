import type { ErrorDefinition } from './error-definition.ts'

/** Why calls could not be tried through an ingress. These errors narrow the scope of a report. They are not findings. */
export const ingressErrors = {
  RP2401: {
    name: 'ingressNotReachable',
    title: 'ingress not reachable',
    meaning: 'This machine cannot connect to the ingress, so calls through it were not examined.',
    fix: [
      'Open the ingress port (default: 8080) to this machine, add it to `addressMap`, or set `ingress.url` in the configuration.',
    ],
  },
  RP2402: {
    name: 'unusableIngressResponse',
    title: 'unusable response from the ingress',
    meaning: 'The server did not respond like a Restate ingress, so calls through it were not examined.',
    fix: ['Check that the address belongs to an ingress, and that proxies forward paths below `/restate/`.'],
  },
  RP2403: {
    name: 'ingressDeniedAccess',
    title: 'access to the ingress denied',
    meaning: 'A proxy in front of the ingress requires a token, or does not accept the configured one.',
    fix: ['Set `ingress.url` and `ingress.token` in the configuration.'],
  },
  RP2404: {
    name: 'probesOff',
    title: 'probes are switched off',
    meaning: 'The configuration sets `ingress.probes` to false, so the ingress was not checked.',
    fix: ['Remove `ingress.probes` from the configuration to examine calls.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
