import type { ErrorDefinition } from './error-definition.ts'

/** Errors of `guard`. */
export const guardErrors = {
  RP1270: {
    name: 'unusableWebhookCertificate',
    title: 'unusable webhook certificate',
    meaning:
      'The folder of --cert-dir lacks tls.crt or tls.key, they do not belong together, or the certificate has expired.',
    fix: ['Mount a Secret of the type kubernetes.io/tls with a valid certificate at this folder.'],
  },
  RP1271: {
    name: 'invalidStateOfGuard',
    title: 'invalid state of the guard',
    meaning: 'The ConfigMap of the guard was edited, or written by a later version.',
    fix: ['When no pod is restarting, remove the key state.json from the ConfigMap.'],
  },
  RP1272: {
    name: 'noDecisionInTime',
    title: 'no decision in time',
    meaning: 'The guard could not read the cluster within the timeout of the webhook.',
    fix: ['Set timeoutSeconds of the webhook to 30, and find the nodes that answer slowly.'],
  },
  RP1273: {
    name: 'podsDoNotMatch',
    title: 'pods do not match the cluster',
    meaning: 'No node of the cluster that the guard reads has the name or address of a guarded pod.',
    fix: ['Check that --address and --statefulset refer to the same cluster.'],
  },
  RP1274: {
    name: 'invalidAdmissionRequest',
    title: 'invalid admission request',
    meaning: 'The webhook of the guard was called with something else than an AdmissionReview of version v1.',
    fix: ['Set admissionReviewVersions of the webhook to [v1].'],
  },
  RP1275: {
    name: 'unknownCallerOfGuard',
    title: 'unknown caller of the guard',
    meaning:
      'The guard was called at a path that its ValidatingWebhookConfiguration does not have, so the caller may not be the API server.',
    fix: [
      'If kubectl shows this error, set --webhook to the name of the configuration that calls the guard.',
    ],
  },
  RP1278: {
    name: 'webhookNotMaintained',
    title: 'webhook cannot be maintained',
    meaning: 'The guard could not read or update the ValidatingWebhookConfiguration of --webhook.',
    fix: ['Apply the Helm chart again. It creates the webhook, and the permission to update it.'],
  },
  RP1279: {
    name: 'guardNotReached',
    title: 'guard not reached',
    meaning:
      'The API server did not call the guard in its self-test, so it does not ask before pods stop either.',
    fix: [
      'Allow port 9443 from the control plane to the pods of the guard, and check that its webhook exists.',
    ],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
