/** Reports an error code as a literal, unless it is the one that a new error gets. A reader would have to look it up. */
export const namedErrorCodes = {
  meta: {
    type: 'problem',
    messages: {
      literal: 'Use the name of this code in `errorCodes`, or that of its group in `errorGroups`.',
    },
  },
  create: (context) => ({
    'Literal[value=/^RP\\d+$/]': (node) => {
      const { parent } = node
      const isCreated =
        parent.arguments?.[0] === node && ['PreflightError', 'errorRecord'].includes(parent.callee.name)
      if (!isCreated && parent.type !== 'TSLiteralType') context.report({ node, messageId: 'literal' })
    },
  }),
}
