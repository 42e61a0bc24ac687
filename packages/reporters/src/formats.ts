import { json } from './json.ts'
import type { AllClustersReporter, Reporter } from './reporter.ts'

export { wrap } from './screen/layout.ts'
export { printable } from './printable.ts'
export { jsonLine } from './json.ts'
export { json }

/** A format of `check -o`. */
export interface Format {
  /** A short description for help and reference. */
  readonly description: string
  readonly mediaType: string
  /** Whether it includes the documentation of checks with findings. The pages are read only for these formats. */
  readonly withPages?: boolean
  /** Loads the code of this format only, to keep the start-up time short. */
  readonly load: () => Promise<Reporter>
}

/** All formats of `check -o`, with the default first. Help, errors, validation and the reference use this table. */
export const formats = {
  pretty: {
    description: 'text for terminals and logs',
    mediaType: 'text/plain',
    load: async () => (await import('./pretty/pretty.ts')).pretty,
  },
  json: {
    description: 'the complete report, with a published JSON schema',
    mediaType: 'application/json',
    load: async () => json,
  },
  junit: {
    description: 'JUnit XML with a test case for each check, for GitLab, Jenkins, Azure and others',
    mediaType: 'application/xml',
    load: async () => (await import('./junit.ts')).junit,
  },
  sarif: {
    description: 'SARIF 2.1.0, for GitHub code scanning and other viewers',
    mediaType: 'application/sarif+json',
    withPages: true,
    load: async () => (await import('./sarif/sarif.ts')).sarif,
  },
  markdown: {
    description: 'Markdown, for pull request comments and wikis',
    mediaType: 'text/markdown',
    load: async () => (await import('./markdown/markdown.ts')).markdown,
  },
  html: {
    description: 'a single HTML page with charts, for pipeline artifacts and e-mail',
    mediaType: 'text/html',
    load: async () => (await import('./html/html.ts')).html,
  },
  prometheus: {
    description: 'metrics in the Prometheus text format 0.0.4, for the textfile collector',
    mediaType: 'text/plain; version=0.0.4',
    load: async () => (await import('./metrics/exposition.ts')).prometheus,
  },
  nagios: {
    description: 'a Nagios plugin status line with performance data',
    mediaType: 'text/plain',
    load: async () => (await import('./nagios.ts')).nagios,
  },
  github: {
    description: 'GitHub Actions annotations and a job summary',
    mediaType: 'text/plain',
    load: async () => (await import('./github.ts')).github,
  },
} as const satisfies Readonly<Record<string, Format>>

export type FormatName = keyof typeof formats

/** The default first. */
export const formatNames = Object.keys(formats) as [FormatName, ...FormatName[]]

/** The properties of a format. The table itself has a more specific type for each format. */
export const formatOf = (name: FormatName): Format => formats[name]

/** The formats of `check --all`, with the default first. */
export const allClustersFormats = {
  pretty: async () => (await import('./pretty/all-clusters.ts')).allPretty,
  json: async () => json,
  prometheus: async () => (await import('./metrics/exposition.ts')).allPrometheus,
} as const satisfies Partial<Record<FormatName, () => Promise<AllClustersReporter>>>

export type AllClustersFormat = keyof typeof allClustersFormats

/** The default first. */
export const allClustersFormatNames = Object.keys(allClustersFormats) as AllClustersFormat[]
