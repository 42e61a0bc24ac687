/** How an SDK reads JSON unless the code configures it. A schema describes a type, and often does not show this. */
export interface Decoder {
  /** The library, as it is named in a sentence. */
  readonly name: string
  /** With `undeclared`, a schema that forbids unknown fields does not show whether they are refused or dropped. */
  readonly unknownFields: 'ignored' | 'refused' | 'as-declared' | 'undeclared'
  /** With `zero`, even a required field gets its zero value. With `unmarked`, fields that the code needs are not listed as required. */
  readonly missingFields: 'as-declared' | 'zero' | 'unmarked'
  readonly ignoresCase?: true
  /** Matches the JSON text of the schemas that this decoder reads, if it is not the usual one of its SDK. */
  readonly schemas?: RegExp
}

/** All that differs between the SDKs of Restate. `npm run proof -- sdks` compares it with real services. */
export interface Sdk {
  readonly name: string
  /** Its name in the header `x-restate-server`, before the version. */
  readonly header: string
  /** The usual one comes first. */
  readonly decoders: readonly [Decoder, ...Decoder[]]
  /** Whether a handler can return a value although its manifest has no output. */
  readonly hidesOutputs?: true
  /** The option that makes a service private. */
  readonly privateOption: string
  readonly errors: ErrorWords
  /** The minor versions that journals are sent to. */
  readonly replayed: readonly string[]
  /** Why versions that were tested are not replayed, as a sentence. */
  readonly replayLimit?: string
}

/** What the codes of the service protocol do not show about an error. */
export interface ErrorWords {
  /** Captures the class of an error in its stack trace. */
  readonly className?: RegExp
  /** The class with which a handler asks for a retry. */
  readonly retryClass?: string
  /** Matches a mismatch in which the code waits. Payloads only come after the second line. */
  readonly waits: RegExp
  /** Captures the status in a mismatch of two outputs, if the new one is a terminal error. */
  readonly failure: RegExp
  /** Matches a protocol violation that is a mismatch of a state read. Captures the recorded command if it is an output. */
  readonly stateRead?: RegExp
}

/** Most SDKs contain the same state machine. */
const sharedCore: ErrorWords = {
  waits: /^.*\n.*await.* could not be replayed/i,
  failure: /^(?:.*\n){1,4}? {3}result: error \[1\] '[^']*' != error \[(\d+)\]/,
}

/** What is assumed about an SDK that is not in the table. */
const otherSdk: Sdk = {
  name: 'another SDK',
  header: '',
  decoders: [{ name: 'the decoder', unknownFields: 'undeclared', missingFields: 'as-declared' }],
  privateOption: 'ingressPrivate',
  errors: { ...sharedCore, className: /^((?:[A-Z]\w{0,60})?Error)\b/, retryClass: 'RetryableError' },
  replayed: [],
}

/** The SDKs that are tested. */
export const sdks: readonly Sdk[] = [
  {
    ...otherSdk,
    name: 'TypeScript',
    header: 'restate-sdk-typescript',
    decoders: [{ name: 'Zod', unknownFields: 'undeclared', missingFields: 'as-declared' }],
    replayed: ['1.9', '1.10', '1.11', '1.12', '1.14', '1.16', '1.17', '1.18'],
    replayLimit:
      'In TypeScript 1.15, a call that caught its cancellation passes the replay, but fails when it is resumed.',
  },
  {
    name: 'Python',
    header: 'restate-sdk-python',
    decoders: [{ name: 'Pydantic or msgspec', unknownFields: 'as-declared', missingFields: 'as-declared' }],
    hidesOutputs: true,
    privateOption: 'ingress_private',
    errors: {
      ...sharedCore,
      className: /^Traceback.*\n(?: .*\n|\n)*(?:\w+\.)*([A-Z]\w{0,60})\b/,
      retryClass: 'RetryableError',
    },
    replayed: [],
    replayLimit:
      'In Python, the end of a replay raises an ordinary exception, so "except Exception" blocks run for healthy calls.',
  },
  {
    name: 'Go',
    header: 'restate-sdk-go',
    decoders: [
      { name: 'encoding/json', unknownFields: 'ignored', missingFields: 'zero', ignoresCase: true },
      {
        name: 'protojson',
        unknownFields: 'as-declared',
        missingFields: 'unmarked',
        schemas: /"\$defs":\{"\w+(?:\.\w+)+"/,
      },
    ],
    privateOption: 'WithIngressPrivate',
    errors: sharedCore,
    replayed: ['0.22', '0.23', '0.24', '1.0', '1.1', '1.2'],
    replayLimit:
      'In Go 0.25, a call that caught its cancellation ends as cancelled even without a replay, so the test of replays does not pass.',
  },
  {
    name: 'Java and Kotlin',
    header: 'restate-sdk-java',
    decoders: [
      { name: 'Jackson or kotlinx.serialization', unknownFields: 'refused', missingFields: 'unmarked' },
    ],
    privateOption: 'ingressPrivate',
    errors: {
      ...sharedCore,
      className: /^(?:\w+\.)*(\w{0,60}(?:Exception|Error))\b/,
      failure: /^(?:.*\n){1,4}? {3}(?:failure: 'code: |result: error \[1\] '[^']*' != error \[)(\d+)/,
      stateRead: /^Unexpected message type .* Expected: 'get state[ a-z]*', Actual: '[\w.]+\.(Output)?\w+'$/,
    },
    // On JDK 23 and later, 2.9 contains the shared state machine instead of its own. Test a new version on both.
    replayed: ['2.3', '2.4'],
    replayLimit:
      'In Java 2.9 on JDK 23 and later, a call that caught its cancellation passes the replay, but fails when it is resumed, even on unchanged code.',
  },
  {
    name: 'Rust',
    header: 'restate-sdk-rust',
    decoders: [{ name: 'Serde', unknownFields: 'as-declared', missingFields: 'as-declared' }],
    privateOption: 'ingress_private',
    errors: sharedCore,
    replayed: ['0.7', '0.13'],
  },
]

/** The SDK that the header `x-restate-server` names. */
export const sdkOf = (header: string | null | undefined): Sdk =>
  sdks.find((sdk) => sdk.header === header?.split('/')[0]) ?? otherSdk

/** Whether journals may be sent to the version in this header. It can have a `v` and the hash of a commit, but not be a prerelease. */
export const isReplayed = (header: string | null): boolean =>
  sdkOf(header).replayed.includes(/^[^/]+\/v?(\d+\.\d+)\.\d+(?:_\w+)?$/.exec(header ?? '')?.[1] ?? '')

/** The decoder that reads the values of a schema. */
export const decoderOf = ({ decoders }: Sdk, schema: unknown): Decoder =>
  decoders.find(({ schemas }) => schemas?.test(JSON.stringify(schema))) ?? decoders[0]
