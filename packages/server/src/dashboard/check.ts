import { manualHtml } from '@restate-preflight/reporters/manual'
import { html } from '@restate-preflight/reporters/page'
import { type DashboardPage, type NamedCluster, wayBack } from './document.ts'

interface Runbook {
  readonly check: string
  /** The documentation of the check, as `explain` prints it. */
  readonly markdown: string
  /** Where the reader comes from. */
  readonly cluster: NamedCluster | undefined
  readonly message: string | undefined
}

/** The documentation of a check, beginning with what to do about the reader's finding. */
export const runbookPage = ({ check, markdown, cluster, message = '' }: Runbook): DashboardPage => {
  const title = `Runbook: ${check}`
  // The properties of the check follow its title. They become a section, so that the advice can precede them.
  const sections = markdown.replace(/^# .*/u, () => `# ${title}\n\n## About this check`)
  return {
    title,
    tone: 'notice',
    cluster: cluster?.name,
    main: html`${wayBack(cluster)}
      <article class="manual">${manualHtml(sections, ['What to do', message])}</article>`,
  }
}
