import type { CallGroup } from '../model/index.ts'

/** `Cart/add`. */
export const handlerKey = ({ service, handler }: Pick<CallGroup, 'service' | 'handler'>): string =>
  `${service}/${handler}`
