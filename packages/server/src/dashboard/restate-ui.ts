import type { Report } from '@restate-preflight/engine'

/** The addresses of pages in Restate's UI. */
export interface RestateUi {
  readonly home: string
  service(service: string): string
  invocations(service: string, handler?: string): string
  invocation(id: string): string
}

/** The admin port also serves the UI, except in Restate Cloud. A browser cannot reach the address of a pod. Null in these cases. */
export const restateUiOf = ({ run: { adminUrl = '', kubernetes } }: Report): RestateUi | null => {
  const url = /^https?:/u.test(adminUrl) && kubernetes === undefined ? URL.parse(adminUrl) : null
  if (url === null || url.hostname.endsWith('.restate.cloud')) return null
  const home = `${url.origin}${url.pathname.replace(/\/$/u, '')}/ui/`
  const page = (path: string, query: Record<string, string>): string =>
    `${home}${path}?${new URLSearchParams(query).toString()}`
  const only = (name: string): string => JSON.stringify({ operation: 'IN', value: [name] })
  return {
    home,
    service: (service) => page('overview', { service, panel: 'service' }),
    invocations: (service, handler) =>
      page('invocations', {
        filter_target_service_name: only(service),
        ...(handler !== undefined && { filter_target_handler_name: only(handler) }),
      }),
    invocation: (id) => `${home}invocations/${encodeURIComponent(id.toWellFormed())}`,
  }
}
