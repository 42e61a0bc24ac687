const definition = (kind: string, version: string, scope: 'Cluster' | 'Namespaced'): object => {
  const plural = `${kind.toLowerCase()}s`
  const openAPIV3Schema = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${plural}.restate.dev` },
    spec: {
      group: 'restate.dev',
      scope,
      names: { kind, plural },
      versions: [{ name: version, served: true, storage: true, schema: { openAPIV3Schema } }],
    },
  }
}

/** The kinds of restate-operator 2.8.1. They have no schema and no subresource, so that tests can write any status. */
export const operatorDefinitions: readonly object[] = [
  definition('RestateCluster', 'v1', 'Cluster'),
  definition('RestateDeployment', 'v1beta1', 'Namespaced'),
]
