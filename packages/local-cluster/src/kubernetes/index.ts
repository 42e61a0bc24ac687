export { preflightImage, restateImage } from './images.ts'
export { enterOwnNamespaces, hostAddress, whyNoKubernetes } from './namespaces.ts'
export { installRestate, type RestateOptions } from './restate.ts'
export { type Kubernetes, startKubernetes } from './start-kubernetes.ts'
