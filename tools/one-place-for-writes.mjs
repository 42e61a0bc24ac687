const inText = /\bmetadata (?:patch|put) -/

/** Reports code that builds a `restatectl metadata patch` or `put`, as a list of words or as text. */
export const onePlaceForWrites = {
  meta: {
    type: 'problem',
    messages: {
      write:
        'Build writes of metadata in plugins/consistency/src/repairs.ts, and paste them in `proof metadata`.',
    },
  },
  create: (context) => {
    const report = (node) => context.report({ node, messageId: 'write' })
    return {
      'Literal[value="metadata"] + Literal[value=/^(patch|put)$/]': report,
      [`Literal[value=${inText}]`]: report,
      [`TemplateElement[value.raw=${inText}]`]: report,
    }
  },
}
