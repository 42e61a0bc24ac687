import { nodeNames } from '@restate-preflight/core'
import { compareSeverity, isAboutServices, renderMessage } from '@restate-preflight/core/host'
import type { Observations } from '../scope/examination.ts'
import { draftsOf } from '../scope/services.ts'
import type { OutageReport } from './outage-report.ts'

/** The outages that severe findings about services name, largest first. */
export const reportedOutages = ({ snapshot, lifecycle, checks }: Observations): readonly OutageReport[] =>
  checks
    .filter(({ check }) => isAboutServices(check))
    .flatMap(draftsOf)
    .filter(({ texts, severity }) => texts.outage !== undefined && compareSeverity(severity, 'high') >= 0)
    .sort((a, b) => b.magnitude - a.magnitude)
    .map(({ texts: { outage = '', impact = '' }, data }) => {
      const text = renderMessage({ summary: outage, impact }, [data], nodeNames(snapshot.nodes))
      return {
        kind: 'service',
        problem: text.summary,
        effect: `${lifecycle.state === 'serving' ? 'The nodes are healthy. ' : ''}${text.impact}`,
        nodes: [],
        since: null,
      }
    })
