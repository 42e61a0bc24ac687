import type { PlannedStep } from '@restate-preflight/core/model'

/** A question for `facts.step`. By default, whether n1 can stop at noon on Monday, 5 January 2026. A step about a deployment has the service `Cart`. */
export const step = (fields: Partial<PlannedStep> = {}): PlannedStep => {
  const isDeployment = fields.kind === 'register' || fields.kind === 'remove-deployment'
  return {
    kind: 'stop',
    nodes: isDeployment ? [] : [{ id: 'N1', name: 'n1' }],
    services: isDeployment ? ['Cart'] : [],
    version: null,
    at: '2026-01-05T12:00:00.000Z',
    ...fields,
  }
}
