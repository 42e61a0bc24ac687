import { defineCheck, facts } from 'restate-preflight'

export const nodeRoles = defineCheck({
  id: 'acme/node-roles',
  should: 'each node has the expected roles',
  severity: 'high',
  // `run` is called for each node, so a node that is down does not hide the findings of the others.
  per: 'node',
  facts: { ident: facts.ident },
  options: { roles: ['worker'] },
  run({ facts, options, target, nameOf, report }) {
    for (const role of options.roles) {
      if (facts.ident.roles.includes(role)) continue
      report(`${nameOf(target.id)} does not have the role ${role}`, {
        key: role,
        fix: `Add ${role} to \`roles\` in the configuration of the node.`,
      })
    }
  },
})
