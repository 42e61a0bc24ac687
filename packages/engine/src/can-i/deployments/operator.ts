import type { Deployment } from '@restate-preflight/core/model'

/**
 * The name of the RestateDeployment that a deployment belongs to, if any. The operator leaves no mark except for its address,
 * `NAME-HASH.NAMESPACE.svc.DOMAIN`, which a tunnel has in its path. The hash is a 32-bit number, written with these ten characters.
 */
export const operatorResourceOf = ({ address }: Pick<Deployment, 'address'>): string | undefined =>
  /\/([a-z\d-]+)-[4-9bcdf]{8,10}\.[a-z\d-]+\.svc\.[^/:]+[:/]9080\b/.exec(address)?.[1]
