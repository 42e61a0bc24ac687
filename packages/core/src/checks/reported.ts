/** The texts of a finding that was reported as a text. */
export const reported = { summary: '{summary}', details: '{details}', impact: '{impact}' } as const
