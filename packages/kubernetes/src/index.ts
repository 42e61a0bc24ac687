export { ApiError, hasStatus } from './api-error.ts'
export type { ApiRequest } from './api-request.ts'
export { openKubernetes, type KubernetesApi, type KubernetesOptions } from './api.ts'
export { listRestatePods, restatePodOf, type RestatePod } from './restate-pods.ts'
