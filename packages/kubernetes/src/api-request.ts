/** A request to the API of Kubernetes, in the terms of an RBAC rule. */
export interface ApiRequest {
  readonly verb: keyof typeof methods
  /** Default: `v1`. */
  readonly apiVersion?: string
  /** For example `pods`, or `pods/portforward` for a subresource. */
  readonly resource: string
  /** Not set for resources of the whole cluster, such as nodes. */
  readonly namespace?: string
  readonly name?: string
  readonly query?: Readonly<Record<string, string>>
  /** An object, or a JSON merge patch for `patch`. */
  readonly body?: object
  /** Gets the warnings of the response, such as those of admission webhooks. */
  readonly onWarning?: (warning: string) => void
  readonly signal?: AbortSignal | undefined
}

/** The HTTP method of each verb. */
export const methods = {
  get: 'GET',
  list: 'GET',
  create: 'POST',
  update: 'PUT',
  patch: 'PATCH',
  delete: 'DELETE',
} as const

/** The path and query of a request. */
export const pathOf = ({ apiVersion = 'v1', resource, namespace, name, query }: ApiRequest): string => {
  const [plural, subresource] = resource.split('/')
  const parts = [...(namespace === undefined ? [] : ['namespaces', namespace]), plural, name, subresource]
  const path = parts.filter((part) => part !== undefined).map(encodeURIComponent)
  const search = query === undefined ? '' : `?${new URLSearchParams(query).toString()}`
  return `/${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}/${path.join('/')}${search}`
}

/** The permission that a request needs, for example `list pods in the namespace restate`. */
export const permissionOf = ({ verb, resource, namespace }: ApiRequest): string =>
  `${verb} ${resource}${namespace === undefined ? '' : ` in the namespace ${namespace}`}`
