import type { ErrorDefinition } from './error-definition.ts'

/** Why a cluster could not be found or reached through Kubernetes. */
export const kubernetesErrors = {
  RP1060: {
    title: 'no kubeconfig',
    meaning: 'There is no kubeconfig file, and no service account of a pod to use instead.',
    fix: ['Set KUBECONFIG to the file that kubectl uses. In a pod, mount the token of its service account.'],
  },
  RP1061: {
    title: 'invalid kubeconfig',
    meaning: 'The kubeconfig cannot be read, or its context has no server.',
    fix: ['Correct the file, or get a new one from the provider of your Kubernetes cluster.'],
  },
  RP1062: {
    title: 'unknown Kubernetes context',
    meaning: 'The kubeconfig does not have this context, or it has no current context.',
    fix: ['Select one of its contexts with --kube-context NAME.'],
  },
  RP2501: {
    title: 'Kubernetes not reachable',
    meaning: 'The API of Kubernetes did not answer, so the pods are unknown. Restate may still work.',
    fix: ['Check that kubectl works with the same context. If needed, connect to your VPN.'],
  },
  RP2502: {
    title: 'login to Kubernetes failed',
    meaning: 'The credentials in the kubeconfig could not be obtained, or Kubernetes did not accept them.',
    fix: ['Log in again, and check that kubectl works with the same context.'],
  },
  RP2503: {
    title: 'missing Kubernetes permission',
    meaning: 'The user or service account does not have the permission that the message names.',
    fix: ['Add the permission to a role of this user or service account.'],
  },
  RP2504: {
    title: 'Kubernetes request failed',
    meaning: 'The API of Kubernetes answered with an error.',
    fix: ['Correct what the message shows, or run the command again.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
