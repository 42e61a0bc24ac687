/** Whether this rule of the gate is the one for the checks with `facts.step`. */
export const isStepRule = (rule: string): boolean =>
  rule === 'deployment-allowed' || rule === 'maintenance-allowed'
