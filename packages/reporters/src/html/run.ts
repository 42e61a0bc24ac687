import { secondsText } from '@restate-preflight/core/host'
import type { Report } from '@restate-preflight/engine'
import { html, section, type Markup } from './markup.ts'

/** How the cluster was read, and the cost of the run. */
export const runSection = ({ run, tool, cluster }: Report): Markup => {
  const rows = {
    Profile: run.profile,
    Addresses: run.addresses.slice(0, 20).join(', '),
    From: run.startedAt,
    To: run.endedAt,
    Duration: secondsText(run.durationMs, 2),
    RPCs: String(run.rpcs),
    'Bytes received': String(run.bytesReceived),
    Effects: run.effects.join(', ') || 'none',
    Fingerprint: cluster.fingerprint ?? 'unknown',
    Plugins: tool.plugins.map(({ name, version }) => `${name} ${version}`).join(', ') || 'none',
  }
  return section(
    'run',
    'Run',
    html`<dl class="facts">
      ${Object.entries(rows).map(
        ([name, value]) =>
          html`<dt>${name}</dt>
            <dd>${value}</dd>`,
      )}
    </dl>`,
  )
}
