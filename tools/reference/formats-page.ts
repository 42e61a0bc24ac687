import { formats } from '@restate-preflight/reporters/formats'
import { markdownTable } from '@restate-preflight/core/host'
import { code, referencePage } from './page.ts'

/** `docs/reference/formats.md`: the formats of `check -o`. */
export const formatsPage = (schemas: readonly string[]): Promise<string> =>
  referencePage(
    { title: 'Formats of a report', from: 'packages/reporters/src/formats.ts' },
    'Select formats with `restate-preflight check -o FORMAT[=FILE]`. You can repeat the flag, but only one format can be written to stdout. The exit code does not depend on the format. For examples, see [CI systems](../how-to/gate-a-pipeline.md#show-the-report-in-your-ci-system) and [Prometheus](../how-to/use-prometheus.md#without-serve). [Commands](cli.md) lists the formats of the other commands.',
    markdownTable(
      ['format', 'description', 'media type'],
      Object.entries(formats).map(([name, { description, mediaType }], index) => [
        index === 0 ? `${code(name)} (default)` : code(name),
        description,
        code(mediaType),
      ]),
    ),
    '## Nagios, Icinga and Checkmk',
    'Use [check_restate.sh](../examples/recipes/check_restate.sh) as the plugin. For NRPE, add [nrpe.cfg](../examples/recipes/nrpe.cfg).',
    '## JSON',
    `The fields of each schema: ${schemas.map((name) => `[${name}](schema-${name}.md)`).join(', ')}.`,
    '## Signatures',
    'Reports are not signed. To prove that a report was not changed between two jobs, use the tools of your pipeline:',
    [
      '```sh',
      'cosign sign-blob --yes --key cosign.key --bundle report.json.bundle report.json   # after check',
      'cosign verify-blob --key cosign.pub --bundle report.json.bundle report.json       # before gate',
      '```',
    ].join('\n'),
    'On GitHub, you can use `actions/attest-build-provenance` and `gh attestation verify` instead.',
  )
