// @module-tag commands
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { defaultVersion, serverBinary } from '@restate-preflight/local-cluster'
import { describe, expect, it } from 'vitest'
import { fixture, preflight } from '../../src/preflight.ts'

const server = serverBinary(defaultVersion)

/** Writes a file, and returns the name by which the command finds it. */
const saved = async (name: string, text: string): Promise<string> => {
  await writeFile(fixture(name), text, { mode: 0o755 })
  return name
}

describe('can-i configure', () => {
  it('suggests the only key that ends with a shortened name', async () => {
    const toml = await saved('shortened.toml', '[worker]\npartitions = 8')
    const { stdout } = await preflight(['can-i', 'configure', toml, '--server', server])
    expect(stdout).toContain('Did you mean default-num-partitions?')
  })

  it('does not run the NODE_OPTIONS of a file that it examines', async () => {
    await saved('preload.cjs', "console.log('preloaded')")
    const env = await saved('options.env', 'NODE_OPTIONS="--require ./preload.cjs"\nRESTATE_NODE_NAME=n1')
    const outcome = await preflight(['can-i', 'configure', '--extra-file', env, '--server', server])
    expect(outcome).toMatchObject({ exitCode: 0, stdout: expect.not.stringContaining('preloaded') })
  })

  it('names what the server refuses and ignores, without secrets', async () => {
    const toml = await saved(
      'mistakes.toml',
      [
        '\uFEFFbase_dir = "/data"',
        '[invocation.default-retry-policy]',
        'max-attempts = 3',
        '[worker.snapshots]',
        'aws-secret-access-key = 918273645',
        '[metadata-client]',
        'type = "etdc"',
      ].join('\r\n'),
    )
    const env = await saved('mistakes.env', 'export RESTATE_WORKER_INVOKER_ABORT_TIMEOUT="5m"\r\n')
    const outcome = await preflight(['can-i', 'configure', toml, '--extra-file', env, '--server', server])
    expect(outcome).toMatchObject({ exitCode: 5, stderr: '' })
    expect(outcome.stdout.split('\n')).toEqual([
      `✗ No: Restate ${defaultVersion} would not start. It refuses 1 of 5 settings, and ignores 4.`,
      '  mistakes.toml:5: worker.snapshots.aws-secret-access-key is refused.',
      '    Restate reports: invalid type: found signed int "…", expected a string.',
      '  mistakes.toml:1: base_dir is ignored.',
      '    Did you mean base-dir? It is not set.',
      '  mistakes.toml:3: invocation.default-retry-policy.max-attempts is ignored.',
      '    Did you mean default-retry-policy.max-attempts? The value 70 applies instead.',
      '  mistakes.toml:7: the value of metadata-client.type is ignored.',
      '    The value "replicated" applies instead. Check the spelling, and the keys that this value needs.',
      '  mistakes.env:1: RESTATE_WORKER_INVOKER_ABORT_TIMEOUT is ignored.',
      '    Did you mean RESTATE_WORKER__INVOKER__ABORT_TIMEOUT? The value "10m" applies instead.',
      '  → Correct the settings, and ask again.',
    ])
  })

  it('judges each server of a Compose file, and gives no answer about a value that it cannot know', async () => {
    const ask = async (variable: string) => {
      const services = ['RESTATE_NODE_NAME=${NAME}', variable].map(
        (one, index) => `  n${index}:\n    image: restatedev/restate\n    environment:\n      - ${one}\n`,
      )
      const file = await saved('compose.yaml', `services:\n${services.join('')}`)
      const { exitCode, stdout, stderr } = await preflight(['can-i', 'configure', file, '--server', server])
      return `${exitCode} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
    }
    expect(await ask('RESTATE_LOG_FORMAT=json')).toMatch(
      /^0 .* reads all 2 settings.* compose.yaml:5: .* was not checked/,
    )
    expect(await ask('RESTATE_LOG_FROMAT=json')).toMatch(
      /^5 .* compose.yaml:9: RESTATE_LOG_FROMAT is ignored/,
    )
    expect(await ask('RESTATE_LOG_FORMAT=${FORMAT}')).toMatch(
      /^2 .*compose.yaml:9: .* only known at the start/,
    )
  })

  it('reads a pipe, and refuses replicas that would each provision a cluster', async () => {
    const ask = async (input: string) => {
      const { exitCode, stdout, stderr } = await preflight(['can-i', 'configure', '-', '--server', server], {
        input,
      })
      return `${exitCode} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
    }
    const resource = (replicas: number, config = '') =>
      `kind: RestateCluster\nspec:\n  cluster: { autoProvision: ${replicas > 1} }\n  compute: { replicas: ${replicas} }\n  config: '${config}'`
    expect(await ask(resource(3))).toMatch(/^5 .* \(stdin\):4: each of the 3 replicas may provision/)
    const manual = 'auto-provision = false'
    expect(await ask(resource(3, manual))).toMatch(/^5 .* the 3 replicas cannot find each other/)
    // In a quoted text of YAML, an empty line is a line break.
    const joining = `${manual}\n\n    metadata-client.addresses = ["http://restate-cluster:5122"]`
    expect(await ask(resource(3, joining))).toMatch(/^0 .* The server was not started/)
    expect(await ask(resource(1))).toMatch(/^0 /)
    const operated = (env: string, config = '') =>
      ask(resource(1, config).replace('false', 'true').replace('replicas: 1', `env: [${env}]`))
    const refused =
      /^5 .* restate-operator would not provision .*:3: cluster.autoProvision needs auto-provision = false/
    expect(await operated('')).toMatch(refused)
    expect(await operated('', manual)).toMatch(/^0 /)
    expect(await operated('{ name: RESTATE_AUTO_PROVISION, value: "false" }')).toMatch(/^0 /)
    expect(await operated('{ name: RESTATE_AUTO_PROVISION, value: "true" }', manual)).toMatch(refused)
    expect(await ask(resource(1, 'worker.snapshots.destination = "file:///snap"'))).toMatch(
      /^5 .* refused at the start/,
    )
    expect(await ask('')).toMatch(/^2 .* the input is empty/)
  })

  it('runs a command that never starts the server, gets no other variables, and leaves no files', async () => {
    const log = fixture('server-runs.log')
    const wrapper = await saved('wrapper.sh', `#!/bin/sh\n{ echo "run $2"; env; } >> '${log}'\nexec "$@"\n`)
    const toml = await saved('accepted.toml', 'node-name = "n1"\nconnect-timeout = "5s"\nteam = "shop"\n')
    const temporary = fixture('configure-tmp')
    await mkdir(temporary)
    const { exitCode, stdout } = await preflight(
      ['can-i', 'configure', toml, '--server', `./${wrapper} '${server}'`, '--accept', 'team', '-o', 'json'],
      { env: { TMPDIR: temporary, RESTATE_LOG_FORMAT: 'invalid', OWN_TOKEN: 'secret' } },
    )
    expect({ exitCode, report: JSON.parse(stdout) as unknown }).toMatchObject({
      exitCode: 0,
      report: {
        cluster: null,
        accepted: [{ key: 'team', line: 3 }],
        notes: [expect.stringContaining("deprecated config option 'connect-timeout'")],
      },
    })
    const runs = await readFile(log, 'utf8')
    expect(new Set(runs.match(/^run .*/gm))).toEqual(new Set(['run --version', 'run --dump-config']))
    expect(runs).not.toMatch(/OWN_TOKEN|RESTATE_LOG_FORMAT|HOME=/)
    expect(await readdir(temporary)).toEqual([])
  })

  it('ends a program that hangs, and refuses another program', async () => {
    const toml = await saved('empty.toml', '')
    const hangs = await saved('hangs.sh', '#!/bin/sh\nsleep 600\n')
    const ask = (command: string, ...more: readonly string[]) =>
      preflight(['can-i', 'configure', toml, '--server', command, ...more])
    const [hung, other] = await Promise.all([ask(`./${hangs}`, '--timeout', '1s'), ask('node')])
    expect([hung.exitCode, other.exitCode]).toEqual([3, 2])
    expect(hung.stdout).toContain('the server program did not finish in time')
    expect(other.stderr).toContain('node is not restate-server')
  })
})
