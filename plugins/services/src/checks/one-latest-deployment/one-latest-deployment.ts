import { defineCheck, facts, preflight } from '@restate-preflight/core'
import { isBefore, registerAgain } from '@restate-preflight/core/helpers'
import type { Deployment } from '@restate-preflight/core/model'
import { reportable } from '../../calls.ts'

/** From this version on, the deployment that was registered last wins (`create_index` in `crates/types/src/schema/metadata/mod.rs`). */
const breaksTiesSince = '1.8.2'

export const oneLatestDeployment = defineCheck({
  id: 'services/one-latest-deployment',
  should: 'all nodes send new calls of a service to the same deployment',
  tags: ['services'],
  severity: 'high',
  settleMs: 0,
  facts: { api: facts.adminApi, deployments: facts.deployments },
  messages: {
    tied: {
      summary: '{service} has more than one latest deployment',
      details:
        '{deployments} have revision {revision} of {service}. An update of a deployment with `overwrite` causes this.',
      impact:
        'Each node of Restate {version} picks one of them at random, and picks again when it restarts or the registry changes. New calls can run the code of any of them.',
      fix: [
        {
          text: 'Decide which deployment should get the new calls. Registering it again makes it the latest one of all its services. To check that, use its address for <URL>:',
          command: preflight('can-i', 'register', '<URL>', '--force'),
        },
        {
          text: 'Register that deployment again, and add any other flags that it needs:',
          command: registerAgain('<URL>'),
        },
      ],
    },
  },
  run({ facts: { api, deployments }, report, notApplicable }) {
    if (!isBefore(api.version, breaksTiesSince)) return notApplicable('this version of Restate breaks ties')
    if (deployments.some(({ revisions }) => revisions === undefined))
      return notApplicable('the snapshot does not show the revisions')
    for (const { service, revision, tied } of reportable(findTies(deployments))) {
      const named = tied.map(({ id, address }) => `${id} at ${address}`)
      report('tied', { service, revision, deployments: named, version: api.version }, { key: service })
    }
  },
})

/** A service whose highest revision is in several deployments. */
interface Tie {
  readonly service: string
  readonly revision: number
  readonly tied: readonly Deployment[]
}

const findTies = (deployments: readonly Deployment[]): readonly Tie[] => {
  const highest = new Map<string, Tie>()
  for (const deployment of deployments)
    for (const [index, service] of deployment.services.entries()) {
      const revision = deployment.revisions?.[index] ?? 0
      const known = highest.get(service)
      if (known !== undefined && known.revision > revision) continue
      const others = known?.revision === revision ? known.tied : []
      highest.set(service, { service, revision, tied: [...others, deployment] })
    }
  return [...highest.values()].filter(({ tied }) => tied.length > 1)
}
