import { kubectl } from '../steps/command.ts'
import type { ErrorDefinition } from './error-definition.ts'

/** Why a cluster could not be found or reached through Kubernetes. */
export const kubernetesErrors = {
  RP1060: {
    name: 'noKubeconfig',
    title: 'no kubeconfig',
    meaning: 'There is no kubeconfig file, and no service account of a pod to use instead.',
    fix: ['Set KUBECONFIG to the file that kubectl uses. In a pod, mount the token of its service account.'],
  },
  RP1061: {
    name: 'invalidKubeconfig',
    title: 'invalid kubeconfig',
    meaning: 'The kubeconfig cannot be read, or its context has no server.',
    fix: ['Correct the file, or get a new one from the provider of your Kubernetes cluster.'],
  },
  RP1062: {
    name: 'unknownKubernetesContext',
    title: 'unknown Kubernetes context',
    meaning: 'The kubeconfig does not have this context, or it has no current context.',
    fix: ['Select one of its contexts with --kube-context NAME.'],
  },
  RP1063: {
    name: 'unknownKubernetesNode',
    title: 'unknown Kubernetes node',
    meaning: 'The Kubernetes cluster has no node with the name in --kube-node.',
    fix: ['Use a name that `kubectl get nodes` shows.'],
  },
  RP2501: {
    name: 'kubernetesNotReachable',
    title: 'Kubernetes not reachable',
    meaning: 'The API of Kubernetes did not answer, so the pods are unknown. Restate may still work.',
    fix: ['Check that kubectl works with the same context. If needed, connect to your VPN.'],
  },
  RP2502: {
    name: 'loginToKubernetesFailed',
    title: 'login to Kubernetes failed',
    meaning: 'The credentials in the kubeconfig could not be obtained, or Kubernetes did not accept them.',
    fix: ['Log in again, and check that kubectl works with the same context.'],
  },
  RP2503: {
    name: 'missingKubernetesPermission',
    title: 'missing Kubernetes permission',
    meaning: 'The user or service account does not have the permission that the message names.',
    fix: ['Add the permission to a role of this user or service account.'],
  },
  RP2504: {
    name: 'kubernetesRequestFailed',
    title: 'Kubernetes request failed',
    meaning: 'The API of Kubernetes answered with an error.',
    fix: ['Correct what the message shows, or run the command again.'],
  },
  RP2505: {
    name: 'portForwardFailed',
    title: 'port-forward failed',
    meaning: 'The port-forward to a running pod could not be opened, or it broke. The node may still work.',
    fix: [
      'Run the command again. If it keeps failing, check that `kubectl port-forward` works for this pod.',
    ],
  },
  RP2506: {
    name: 'podNotRunning',
    title: 'pod not running',
    kind: 'connection-failed',
    meaning: 'Kubernetes shows that the pod of the node does not exist, or that its container does not run.',
    fix: [{ text: 'To see the pods, run', command: kubectl('get', 'pods', '-o', 'wide') }],
  },
  RP2507: {
    name: 'kubernetesNodeSilent',
    title: 'Kubernetes node does not respond',
    kind: 'no-route',
    meaning: 'The pod cannot be reached, and Kubernetes has lost contact with the machine that it runs on.',
    fix: [
      {
        text: 'Start the machine or restore its network. To see its state, run',
        command: kubectl('get', 'nodes'),
      },
    ],
  },
  RP2508: {
    name: 'noPodsOfRestate',
    title: 'no pods of Restate',
    meaning: 'No pod of a StatefulSet in this namespace runs Restate.',
    fix: ['Check the namespace and the context. If Restate was just installed, wait for its pods.'],
  },
  RP2509: {
    name: 'severalClustersInNamespace',
    title: 'several clusters in the namespace',
    meaning: 'The pods of Restate in this namespace have different cluster names.',
    fix: ['Select one by the name of its headless service, for example with --address restate-cluster.'],
  },
} as const satisfies Readonly<Record<`RP${number}`, ErrorDefinition>>
