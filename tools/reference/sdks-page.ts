import { type Decoder, markdownTable, sdks } from '@restate-preflight/core/host'
import { code, listed, referencePage } from './page.ts'

/** `docs/reference/sdks.md`: what works with which SDK. */
export const sdksPage = (): Promise<string> =>
  referencePage(
    { title: 'SDKs', from: 'packages/core/src/versions/sdks.ts' },
    '`check` and `verify` read only Restate, so they work with every SDK. `can-i register` and `replay` depend on the SDK, which an endpoint names in the header `x-restate-server`.',
    markdownTable(
      ['SDK', 'name in the header', 'versions for `replay`', 'option for a private service'],
      sdks.map(({ name, header, replayed, privateOption }) => [
        name,
        code(header),
        listed(replayed) || 'none',
        code(privateOption),
      ]),
    ),
    '## Versions that are not replayed',
    'A version is listed once a test shows that a [replay](../how-to/replay-open-calls.md) executes no step, gives the right verdicts, and runs nothing on unchanged code that a retry would not run. These have failed that test:',
    sdks.flatMap(({ replayLimit }) => (replayLimit === undefined ? [] : `- ${replayLimit}`)).join('\n'),
    '## Decoders',
    '[`can-i register`](register.md#schemas) assumes that your code uses the usual decoder of its SDK, with the default settings. An SDK that is not listed is treated like the first row.',
    markdownTable(
      ['SDK', 'decoder', 'an unknown field', 'a missing field', 'case of names'],
      sdks.flatMap(({ name, decoders }) =>
        decoders.map((one) => [
          name,
          one.name,
          unknownFields[one.unknownFields],
          missingFields[one.missingFields],
          one.ignoresCase === true ? 'ignored' : 'matters',
        ]),
      ),
    ),
  )

const unknownFields: Readonly<Record<Decoder['unknownFields'], string>> = {
  ignored: 'is ignored',
  refused: 'is refused',
  'as-declared': 'is refused if the schema forbids it',
  undeclared: 'is refused or dropped if the schema forbids it',
}

const missingFields: Readonly<Record<Decoder['missingFields'], string>> = {
  'as-declared': 'is refused if it is required',
  zero: 'gets its zero value',
  unmarked: 'is refused if it is required; the code may need others too',
}
