// @module-tag one-node
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createAuthority, serverBinary, skippedFor } from '@restate-preflight/local-cluster'
import { unshare, whyNoOwnNetwork } from '@restate-preflight/local-cluster/harness'
import { execa } from 'execa'
import { describe, expect, it, onTestFinished } from 'vitest'
import { preflight } from '../../src/preflight.ts'
import { versionsOfRun } from '../../src/versions-of-run.ts'

const s3 =
  'aws-region = "local"\naws-access-key-id = "a"\naws-secret-access-key = "b"\naws-endpoint-url = "http://127.0.0.1:1"\n'
const snapshots = `[worker.snapshots]\ndestination = "s3://bucket/dir"\n${s3}`
const objectStore = 'roles = ["admin"]\n[metadata-client]\ntype = "object-store"\n'
const etcd = '[metadata-client]\ntype = "etcd"\naddresses = ["127.0.0.1:1"]'
const tls = '[tls]\ncert-file = "cert.pem"\nkey-file = "key.pem"\nca-files = ["ca.pem"]\n'

/** The refused key, the settings, and what the server reports when it exits. */
const broken: readonly (readonly [string, string, RegExp])[] = [
  ['worker.snapshots.destination', 'worker.snapshots.destination = "file:///dir"', /Unsupported protocol/],
  [
    'worker.snapshots.destination',
    'roles = ["admin", "metadata-server"]\nworker.snapshots.destination = "bucket/dir"',
    /repository URL/,
  ],
  ['worker.snapshots.snapshot-interval', 'worker.snapshots.snapshot-interval = "5m"', /destination/],
  [
    'worker.snapshots.snapshot-interval-num-records',
    'worker.snapshots.snapshot-interval-num-records = 9',
    /destination/,
  ],
  ['worker.snapshots.aws-endpoint-url', snapshots, /plain HTTP/],
  ['metadata-client.type', etcd, /misconfiguration/],
  ['metadata-client.path', `${objectStore}path = "file:///dir"`, /s3:/],
  ['metadata-client.aws-endpoint-url', `${objectStore}path = "s3://bucket"\n${s3}`, /plain HTTP/],
  ['metadata-server.raft-election-tick', 'metadata-server.raft-election-tick = 2', /election tick/],
  ['tls.require-client-auth', `${tls}mode = "allow"\nrequire-client-auth = true`, /allowed-subject-names/],
  [
    'advertised-address',
    `advertised-address = "http://127.0.0.1:5122"\n${tls}mode = "require"`,
    /not an HTTPS/,
  ],
  ['tracing-endpoint', 'tracing-endpoint = "127.0.0.1:1"', /scheme/],
  ['log-filter', 'log-filter = "restate=verbose"', /LogDirectiveParse/],
  ['admin.bind-port', 'admin.bind-port = 8080', /in use/],
]

const working: readonly string[] = [
  `tracing-endpoint = "otlp+http://127.0.0.1:1"\nlog-filter = "info,a[b{c=d}]=WARN"\nadmin.bind-port = 8080\ningress.bind-port = 9070
metadata-server.raft-election-tick = 3\n${snapshots}aws-allow-http = true\nsnapshot-interval = "5m"`,
  'roles = ["admin", "metadata-server"]\nadmin.bind-port = 8080\nworker.snapshots.snapshot-interval = "5m"',
  `${tls}mode = "off"\nrequire-client-auth = true`,
  `advertised-address = "https://127.0.0.1:5122"\n${tls}mode = "require"\nrequire-client-auth = true\nallowed-subject-names = ["*"]`,
]

// In their own network, the servers can use the default ports and reach no other host.
describe.skipIf(skippedFor(whyNoOwnNetwork())).each(versionsOfRun())('the start of Restate %s', (version) => {
  const server = serverBinary(version)
  const applies = (toml: string) => !toml.includes('[tls]') || !/^1\.[67]\./.test(version)

  /** Asks the command, and then runs the server until it exits or has joined its cluster. */
  const tried = async (toml: string) => {
    const cwd = await mkdtemp(join(tmpdir(), 'start-'))
    onTestFinished(() => rm(cwd, { recursive: true }))
    const authority = createAuthority()
    const { cert, key } = authority.issue({ name: 'n1', hosts: ['127.0.0.1'] })
    const settings = `node-name = "n1"\nadvertised-host = "127.0.0.1"\ndisable-telemetry = true\ndefault-num-partitions = 1\n${toml}`
    for (const [name, text] of Object.entries({
      'r.toml': settings,
      'ca.pem': authority.cert,
      'cert.pem': cert,
      'key.pem': key,
    }))
      await writeFile(join(cwd, name), text)
    const { stdout } = await preflight(['can-i', 'configure', 'r.toml', '--server', server, '-o', 'json'], {
      cwd,
    })
    const running = execa('env', [...unshare, server, '-c', 'r.toml'], {
      cwd,
      env: {
        PATH: `${process.env['PATH']}:/usr/sbin:/sbin`,
        TMPDIR: cwd,
        AWS_EC2_METADATA_DISABLED: 'true',
      },
      extendEnv: false,
      all: true,
      reject: false,
      timeout: 45_000,
      killSignal: 'SIGKILL',
    })
    let log = ''
    running.all.on('data', (piece: Buffer) => {
      log += piece.toString()
      if (log.includes('My Node ID is')) running.kill('SIGKILL')
    })
    const { signal } = await running
    return {
      blockers: (JSON.parse(stdout) as { blockers: unknown }).blockers,
      hasExited: signal !== 'SIGKILL',
      log,
    }
  }

  it.each(broken.filter(([, toml]) => applies(toml)))(
    'fails because of %s (%#)',
    async (key, toml, reason) => {
      const { blockers, hasExited, log } = await tried(toml)
      expect(blockers).toMatchObject([{ rule: 'value-refused', key }])
      expect(log).not.toContain('My Node ID is')
      // The server can lose its last log lines when it exits, and 1.6 can hang after it has reported the reason.
      expect(
        reason.test(log) ||
          (hasExited && !/ERROR|panicked|Failed/.test(log) && log.includes('Starting Restate')),
        log,
      ).toBe(true)
    },
  )

  it.each(working.filter(applies))('succeeds with similar settings (%#)', async (toml) => {
    expect(await tried(toml)).toEqual({
      blockers: [],
      hasExited: false,
      log: expect.stringContaining('My Node ID is') as unknown,
    })
  })
})
