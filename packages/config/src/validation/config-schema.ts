import type { Config } from '@restate-preflight/core'
import { parseByteSize } from '@restate-preflight/core/helpers'
import {
  type AlertConfig,
  alertFormats,
  callErrorModes,
  type CheckConfig,
  type ClusterConfig,
  type CollectorConfig,
  confirmModes,
  hasUnencodedPassword,
  type HistoryConfig,
  isRecord,
  looksLikeDatabase,
  type OutageConfig,
  pluginDefect,
  type PolicyConfig,
  type ProfileConfig,
  type ServeConfig,
  severities,
  unencodedPasswordText,
} from '@restate-preflight/core/host'
import * as z from 'zod/mini'
import { durationWords, parseDuration, parseWait, waitWords } from '../duration.ts'
import { parseListen } from '../listen.ts'
import { failOnUnknownWords, failOnWords, maxConcurrency } from '../parse-text.ts'
import { looksLikeCron, scheduleWords } from '../schedules/schedules.ts'
import type { Mistake } from '../mistake.ts'
import { nameMistakes } from './names.ts'
import { accepted, acceptedText, filledList, listSchemaMistakes, settings, tableSchema } from './schema.ts'
import { isLabel, labelWords } from '../label.ts'
import { serveNameMistakes } from './serve-names.ts'
import { isNamespace, namespaceWords } from '../namespace.ts'

/** All errors in a configuration. */
export const configMistakes = (value: unknown): readonly Mistake[] => [
  ...(isRecord(value) ? [...nameMistakes(value), ...serveNameMistakes(value)] : []),
  ...listSchemaMistakes(config, value),
]

const text = acceptedText('a string', (value) => value.trim() !== '')
const duration = acceptedText(durationWords, (value) => parseDuration(value) !== null)
const schedule = acceptedText(
  scheduleWords,
  (value) => value === 'off' || parseDuration(value) !== null || looksLikeCron(value),
)
const wait = accepted(
  waitWords,
  (value) => (value === 0 || typeof value === 'string') && parseWait(value) !== null,
)
const count = accepted(
  'a whole number of at least 0',
  (value) => Number.isSafeInteger(value) && Number(value) >= 0,
)
const byteSize = accepted(
  'a size such as 500GB, 1.8TB or 500GiB, or a number of bytes',
  (value) => (typeof value === 'string' || typeof value === 'number') && parseByteSize(value) !== null,
)
const listen = acceptedText('an address such as 127.0.0.1:9122', (value) => parseListen(value) !== null)
const tlsFiles = { ca: text, cert: text, key: text }

/** The options of checks and collectors are unknown until the plugins are loaded: see validateChecks. */
const options = accepted('an object', isRecord)

const plugin = z.union([
  z.string().check(z.refine((value) => value.trim() !== '', 'it is empty')),
  z.custom((value) => pluginDefect(value) === null, {
    error: ({ input }) => `this is not a plugin: ${pluginDefect(input)}`,
  }),
])

const ingress = settings<NonNullable<ClusterConfig['ingress']>>({
  url: acceptedText(
    'a URL without credentials or query, such as https://restate.example.com',
    (value) => /^https?:\/\/[^@?#]+$/i.test(value.trim()) && URL.canParse(value),
  ),
  // The usual message would show the value.
  token: z
    .string()
    .check(
      z.refine(
        (value) => /^[!-~]+$/.test(value.trim()),
        'it is empty, or contains spaces or characters outside of ASCII',
      ),
    ),
  probes: z.boolean(),
})

const check = z.union([
  z.pipe(z.string(), z.enum(['off', ...severities])),
  settings<CheckConfig>({
    severity: z.enum(severities),
    messages: tableSchema(z.enum(severities)),
    required: z.boolean(),
    options,
  }),
])

const cluster = settings<ClusterConfig>({
  addresses: filledList(text),
  namespace: acceptedText(namespaceWords, isNamespace),
  kubeContext: text,
  adminUrl: text,
  adminTokenFile: text,
  proxy: text,
  addressMap: tableSchema(text),
  singleAddress: z.boolean(),
  tls: settings({ ...tlsFiles, anyHost: z.boolean() }),
  checks: tableSchema(check),
  ingress,
  diskCapacity: byteSize,
  etcdMaxRequestBytes: byteSize,
  schedules: tableSchema(schedule),
  label: acceptedText(labelWords, isLabel),
}).check(
  z.refine(
    (value) =>
      !isRecord(value) || (value['addresses'] ?? value['namespace'] ?? value['adminUrl']) !== undefined,
    {
      error: 'missing setting "addresses"',
      // Also next to other mistakes in the cluster.
      when: () => true,
    },
  ),
)

const policy = settings<PolicyConfig>({
  maxFindings: settings({ low: count, medium: count, high: count, critical: count }),
  requiredChecks: z.array(
    acceptedText('a check ID or a glob such as health/*', (value) =>
      /^[a-z0-9*?-]+\/[a-z0-9*?-]+$/.test(value),
    ),
  ),
  minCoverage: accepted(
    'a number from 0 to 1',
    (value) => typeof value === 'number' && value >= 0 && value <= 1,
  ),
  maxAge: duration,
  requireHistory: z.boolean(),
})

const profile = settings<ProfileConfig>({
  extends: text,
  select: z.array(text),
  skip: z.array(text),
  advisory: z.array(text),
  costly: z.boolean(),
  failOn: z.enum(failOnWords),
  failOnUnknown: z.enum(failOnUnknownWords),
  confirm: z.enum(confirmModes),
  settle: wait,
  timeout: duration,
  policy,
})

const outage = z.union([
  z.pipe(z.string(), z.enum(['off'])),
  settings<OutageConfig>({
    after: duration,
    calls: accepted(
      'a whole number from 1 to 20',
      (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= 20,
    ),
    codes: z.array(
      accepted(
        'a status code such as 404',
        (value) => Number.isInteger(value) && Number(value) > 0 && Number(value) < 65_536,
      ),
    ),
    failing: acceptedText('a percentage below 100, such as 5%', (text) => /^\d\d?(?:\.\d+)? ?%$/.test(text)),
    duration,
  }),
])

const collector = settings<CollectorConfig>({ options, tls: settings(tlsFiles) })

/** The message does not contain the URL, because it often contains a secret. */
const webhookUrl = z
  .custom(
    (value) => typeof value === 'string' && /^https?:$/.test(URL.parse(value)?.protocol ?? ''),
    'the value is not an HTTP URL',
  )
  .check(z.refine((value) => !hasUnencodedPassword(String(value)), unencodedPasswordText))

/** The message does not contain the value, because it is often a secret. */
const headerValue = z.custom(
  (value) => typeof value === 'string' && /^[\t\x20-\x7e]*$/.test(value),
  'the value is not a string of printable ASCII characters on one line',
)

const alert = settings<AlertConfig>(
  {
    url: webhookUrl,
    format: z.enum(alertFormats),
    headers: tableSchema(headerValue),
    clusters: filledList(text),
    minSeverity: z.enum(severities),
  },
  ['url'],
)

/** The messages do not contain the URL, because it can contain a password. */
const history = settings<HistoryConfig>({
  file: text.check(
    z.refine((value) => !looksLikeDatabase(String(value)), 'this is a URL; set it as history.url'),
  ),
  url: z.custom(
    (value) => typeof value === 'string' && /^postgres(?:ql)?:\/\//i.test(value),
    'this is not a URL such as postgres://USER@HOST/DATABASE',
  ),
}).check(
  z.refine((value) => !isRecord(value) || !('file' in value && 'url' in value), 'set either file or url'),
)

const serve = settings<ServeConfig>({
  interval: duration,
  schedules: tableSchema(schedule),
  listen,
  grpc: listen,
  tokenFile: text,
  tls: settings(tlsFiles, ['cert', 'key']),
  alerts: z.array(alert),
  url: webhookUrl,
  heartbeat: webhookUrl,
})

const config = settings<Config>({
  $schema: text,
  $import: z.union([z.string(), z.array(z.string())]),
  clusters: tableSchema(cluster),
  defaultCluster: text,
  plugins: z.array(plugin),
  builtinPlugins: z.boolean(),
  enforceCustomChecks: accepted(
    'all, true or false',
    (value) => value === 'all' || typeof value === 'boolean',
  ),
  profiles: tableSchema(profile),
  checks: tableSchema(check),
  outages: tableSchema(outage),
  callErrors: z.enum(callErrorModes),
  collectors: tableSchema(collector),
  connectTimeout: duration,
  rpcTimeout: duration,
  timeout: duration,
  concurrency: accepted(
    `a whole number from 1 to ${maxConcurrency}`,
    (value) => Number.isInteger(value) && Number(value) >= 1 && Number(value) <= maxConcurrency,
  ),
  failOn: z.enum(failOnWords),
  failOnUnknown: z.enum(failOnUnknownWords),
  confirm: z.enum(confirmModes),
  settle: wait,
  waivers: text,
  history,
  diskCapacity: byteSize,
  etcdMaxRequestBytes: byteSize,
  serve,
  output: z.array(text),
})
