import type { ErrorDefinition } from './error-definition.ts'

/** Errors about the Admin API. */
export const adminErrors = {
  RP1045: {
    name: 'invalidAdminUrl',
    title: 'invalid admin URL',
    meaning: 'The address of the Admin API is not an HTTP or HTTPS URL, or it has a query.',
    fix: ['Use a URL such as `http://localhost:9070`.'],
  },
  RP1046: {
    name: 'unusableToken',
    title: 'unusable token',
    meaning: 'The token for the Admin API cannot be read, is empty, or cannot be sent in a header.',
    fix: ['Put only the token into RESTATE_AUTH_TOKEN or the token file.'],
  },
  RP1047: {
    name: 'noFabricAddress',
    title: 'no fabric address',
    meaning: 'Only the Admin API was given, and it shows nothing about the nodes.',
    fix: ['Pass the fabric address of a node with --address (default port: 5122).'],
  },
  RP1048: {
    name: 'unusableCliConfiguration',
    title: "unusable configuration of Restate's CLI",
    meaning: "It is not known which cluster Restate's CLI would use.",
    fix: ['Correct its configuration, which `restate whoami` shows, or name the cluster with --admin-url.'],
  },
  RP2420: {
    name: 'adminApiNotReachable',
    title: 'Admin API not reachable',
    meaning: 'This machine cannot connect to the Admin API, so the checks of services cannot run.',
    fix: [
      'Check that this machine can reach the admin port (default: 9070), or pass its URL with --admin-url.',
    ],
  },
  RP2421: {
    name: 'adminApiTlsFailed',
    title: 'TLS to the Admin API failed',
    meaning:
      'The certificate of the Admin API is not trusted, has expired or is for another host, or the server requires a client certificate.',
    fix: ['Check the scheme of the URL. Pass the CA certificate with --tls-ca, or set NODE_EXTRA_CA_CERTS.'],
  },
  RP2422: {
    name: 'notAdminApi',
    title: 'not the Admin API',
    meaning:
      'The URL answers with a redirect, or with something that the Admin API of Restate does not send.',
    fix: [
      'Use the URL of the admin port (default: 9070), not the ingress port (8080) or the fabric port (5122).',
    ],
  },
  RP2423: {
    name: 'adminApiTimedOut',
    title: 'Admin API did not answer in time',
    meaning: 'The Admin API accepted the connection, but did not complete its response.',
    fix: ['Check the load of the nodes. If the cluster has many invocations, increase --rpc-timeout.'],
  },
  RP4020: {
    name: 'adminApiDeniedAccess',
    title: 'Admin API denied access',
    meaning:
      'The Admin API, or a proxy in front of it, requires a token or a password, or does not accept this one.',
    fix: [
      'Set RESTATE_AUTH_TOKEN to a valid token, or pass a file with --admin-token-file. A key of Restate Cloud needs the role "Manage the environment".',
      'If a proxy asks for a password, put it into the URL: `--admin-url http://USER:PASSWORD@HOST:9070`. Percent-encode characters such as @, / and #.',
    ],
  },
  RP4021: {
    name: 'adminApiError',
    title: 'Admin API returned an error',
    meaning: 'A request or a query failed on the server, for example because a partition has no leader.',
    fix: ['Check the state of the cluster and the log of its admin nodes, then run the command again.'],
  },
  RP4022: {
    name: 'adminResponseTooLarge',
    title: 'response of the Admin API too large',
    meaning: 'A response of the Admin API exceeds the limit for its size or its number of rows.',
    fix: ['Remove deployments that are no longer used, or skip the checks with --skip services.'],
  },
  RP4023: {
    name: 'servicesNotExamined',
    title: 'services not examined',
    meaning:
      'The nodes offer no Admin API that this machine can use, or they show that queries would only wait.',
    fix: ['Fix the findings about the nodes, or pass the URL of the Admin API with --admin-url.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
