/**
 * What the server checks after it has parsed its settings, and therefore not for `--dump-config`. Source: the crates `node`, `worker`,
 * `object-store-util`, `metadata-providers`, `metadata-server` and `tracing-instrumentation` of restatedev/restate.
 * @packageDocumentation
 */

import { hasAbility, restateDurationMs } from '@restate-preflight/core/helpers'
import type { SettingProblem } from '../can-i/configure-report.ts'
import { settingProblem } from '../can-i/examination.ts'
import { openPart } from '../read/launch.ts'
import type { Configuration } from '../read/read-configuration.ts'
import { byId, type SettingsById } from '../read/setting.ts'

/** Why servers with these settings would exit at their start, or would not form one cluster. */
export const startProblems = (
  { settings, environment, replicas, refusedProvision }: Configuration,
  dumped: SettingsById,
  version: string,
): readonly SettingProblem[] => {
  const given = byId(settings)
  const start: Start = {
    version,
    value: (id) => dumped.get(id)?.scalar ?? undefined,
    list: (id) => dumped.get(id)?.contents ?? [],
    variable: (name) => environment?.get(name),
  }
  const refusals = rules
    .flatMap((rule) => rule(start))
    .filter(([id]) => start.value(id)?.startsWith(openPart) !== true)
    .map(([id, advice]) => {
      const origin = given.get(id) ?? settings.find((one) => id.startsWith(`${one.id}.`)) ?? { key: id }
      return settingProblem('value-refused', `${origin.key} is refused at the start`, {
        ...origin,
        details: [advice],
      })
    })
  return [...refusals, ...replicaProblems(replicas, given, start), ...findOperatorProblems(refusedProvision)]
}

const findOperatorProblems = (field: Configuration['refusedProvision']): readonly SettingProblem[] =>
  field === undefined
    ? []
    : [
        settingProblem('operator-refuses', 'cluster.autoProvision needs auto-provision = false', {
          ...field,
          key: 'autoProvision',
          details: [
            'Set auto-provision = false in spec.config, or give RESTATE_AUTO_PROVISION the value "false" in spec.compute.env. The operator no longer checks this once it has provisioned the cluster.',
          ],
        }),
      ]

/** Replicas share their settings, so they only form one cluster if none provisions itself and all can find the others. */
const replicaProblems = (
  replicas: Configuration['replicas'],
  given: SettingsById,
  start: Start,
): readonly SettingProblem[] => {
  const count = Number(replicas?.text)
  if (!(count > 1) || store(start) !== 'replicated') return []
  const problem = (key: string, reason: string, advice: string): SettingProblem =>
    settingProblem('cluster-splits', reason, {
      ...(given.get(key) ?? { ...replicas, key }),
      details: [advice],
    })
  const problems: SettingProblem[] = []
  if (start.value('auto-provision') === 'true' && hasRole(start, 'metadata-server'))
    problems.push(
      problem(
        'auto-provision',
        `each of the ${count} replicas may provision its own cluster`,
        'Set auto-provision = false, or RESTATE_AUTO_PROVISION to "false". Then provision the cluster once, with restatectl or with cluster.autoProvision of the operator.',
      ),
    )
  const addresses = 'metadata-client.addresses'
  if (start.list(addresses).length === 0 && given.get(addresses)?.isOpen !== true)
    problems.push(
      problem(
        addresses,
        `the ${count} replicas cannot find each other`,
        `Set ${addresses} to the headless service of the pods. With the operator, that is ["http://restate-cluster:5122"].`,
      ),
    )
  return problems
}

interface Start {
  readonly version: string
  readonly value: (id: string) => string | undefined
  readonly list: (id: string) => readonly string[]
  readonly variable: (name: string) => string | undefined
}

type Refusals = readonly (readonly [id: string, advice: string])[]
type Rule = (start: Start) => Refusals

const refuseIf = (isBroken: boolean, id: string, advice: string): Refusals => (isBroken ? [[id, advice]] : [])
const hasRole = ({ list }: Start, role: string): boolean => list('roles').includes(role)
const store = ({ value }: Start): string => value('metadata-client.type') ?? 'replicated'

const partitionSnapshots: Rule = (start) => {
  const id = 'worker.snapshots.destination'
  const destination = start.value(id)
  if (destination === undefined)
    return ['worker.snapshots.snapshot-interval', 'worker.snapshots.snapshot-interval-num-records'].flatMap(
      (interval) =>
        refuseIf(
          hasRole(start, 'worker') && isScheduled(start.value(interval), start.version),
          interval,
          `Periodic snapshots need a destination. Set ${id}, or remove the interval.`,
        ),
    )
  const url = URL.parse(destination)?.href ?? ''
  const isSupported = bucket.test(url) || (url !== '' && /^1\.[0-5]\./.test(start.version))
  return [
    ...refuseIf(
      !isSupported,
      id,
      'Use the URL of a bucket, such as s3://bucket/prefix, gs://bucket or az://container.',
    ),
    ...(url.startsWith('s3') ? plainHttp(start, 'worker.snapshots', id) : []),
  ]
}

const isScheduled = (value: string | undefined, version: string): boolean =>
  value !== undefined && !(hasAbility(version, 'default-snapshots') && restateDurationMs(value) === 0)

const bucket =
  /^(?:s3a?|gs|az|adl|azure|abfss?):\/\/[^/]|^https:\/\/[^/]*(?:amazonaws\.com|r2\.cloudflarestorage\.com|core\.windows\.net|fabric\.microsoft\.com|set-at-start)(?:[:/]|$)/

const plainHttp = ({ value, variable }: Start, table: string, bucketId: string): Refusals => {
  const id = `${table}.aws-endpoint-url`
  const endpoint = value(id) ?? variable('AWS_ENDPOINT_URL_S3') ?? variable('AWS_ENDPOINT_URL') ?? ''
  const allowed = value(`${table}.aws-allow-http`) ?? variable('AWS_ALLOW_HTTP')?.trim().toLowerCase()
  return refuseIf(
    /^http:/i.test(endpoint) && allowed !== 'true' && allowed !== openPart,
    value(id) === undefined ? bucketId : id,
    `The endpoint of the bucket uses plain HTTP. Set ${table}.aws-allow-http to true, or add AWS_ALLOW_HTTP=true with --extra-file.`,
  )
}

const metadata: Rule = (start) => {
  const id = 'metadata-client.path'
  return [
    ...refuseIf(
      store(start) !== 'replicated' && hasRole(start, 'metadata-server'),
      'metadata-client.type',
      'With an external metadata store, set roles to a list without metadata-server.',
    ),
    ...(store(start) === 'object-store'
      ? [
          ...refuseIf(
            !/^s3:\/\/[^/]/i.test(start.value(id) ?? ''),
            id,
            'Use a URL such as s3://bucket/prefix.',
          ),
          ...plainHttp(start, 'metadata-client', id),
        ]
      : []),
  ]
}

const raft: Rule = (start) => {
  const [election, heartbeat] = ['metadata-server.raft-election-tick', 'metadata-server.raft-heartbeat-tick']
  const isTooLow = Number(start.value(election)) <= Number(start.value(heartbeat))
  return refuseIf(
    isTooLow && hasRole(start, 'metadata-server'),
    election,
    `It must be greater than ${heartbeat}.`,
  )
}

const tls: Rule = ({ value, list }) => [
  ...refuseIf(
    value('tls.mode') !== 'off' &&
      value('tls.require-client-auth') === 'true' &&
      list('tls.allowed-subject-names').length === 0,
    'tls.require-client-auth',
    'List the peers in tls.allowed-subject-names, or use ["*"] for all.',
  ),
  ...refuseIf(
    value('tls.mode') === 'require' && /^(?:http|unix):/.test(value('advertised-address') ?? ''),
    'advertised-address',
    'With tls.mode = "require", the address must start with https://.',
  ),
]

const tracing: Rule = ({ value }) => {
  const used = ['tracing-runtime-endpoint', 'tracing-services-endpoint'].map((id) =>
    value(id) === undefined ? 'tracing-endpoint' : id,
  )
  return [...new Set(used)].flatMap((id) => {
    // The parts of a scheme can be in any order.
    const scheme = /^([\w+]+):\/\/./
      .exec(value(id) ?? '')?.[1]
      ?.toLowerCase()
      .split('+')
      .toSorted()
      .join('+')
    return refuseIf(
      value(id) !== undefined &&
        !/^(?:grpc(?:\+otlp)?|https?(?:\+otlp(?:\+proto)?|\+json\+otlp)?)$/.test(scheme ?? ''),
      id,
      'Use a URL such as http://collector:4317, or otlp+http://collector:4318/v1/traces.',
    )
  })
}

const logFilter: Rule = ({ value }) =>
  refuseIf(
    (value('log-filter') ?? '')
      .replaceAll(/\[.*\]/g, '')
      .split(',')
      .some(
        (part) =>
          !part.includes(openPart) && /=(?!(?:off|error|warn|info|debug|trace|[0-5])?\s*$)/i.test(part),
      ),
    'log-filter',
    'After each =, use off, error, warn, info, debug or trace.',
  )

const ports: Rule = (start) => {
  const { value } = start
  const listeners = [
    { table: '', usual: '5122' },
    ...(hasRole(start, 'admin') ? [{ table: 'admin.', usual: '9070' }] : []),
    ...(hasRole(start, 'http-ingress') ? [{ table: 'ingress.', usual: '8080' }] : []),
  ].flatMap(({ table, usual }) => {
    const inherited = (key: string): string | undefined => value(table + key) ?? value(key)
    if (inherited('listen-mode') === 'unix' || inherited('use-random-ports') === 'true') return []
    const [address, ip = inherited('bind-ip') ?? '::', port = value(`${table}bind-port`) ?? usual] =
      /^\[?(.+?)\]?:(\d+)$/.exec(value(`${table}bind-address`) ?? '') ?? []
    return { id: `${table}bind-${address === undefined ? 'port' : 'address'}`, ip, port, usual }
  })
  return listeners.flatMap(({ id, ip, port, usual }) =>
    refuseIf(
      port !== usual &&
        port !== '0' &&
        listeners.some(
          (other) =>
            other.id !== id && other.port === port && (other.ip === ip || [ip, other.ip].includes('::')),
        ),
      id,
      'The node, the Admin API and the ingress each need their own port.',
    ),
  )
}

const rules: readonly Rule[] = [partitionSnapshots, metadata, raft, tls, tracing, logFilter, ports]
