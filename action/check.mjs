/**
 * Runs `restate-preflight check`, `gate`, `can-i`, `replay` or `verify`: annotations, a summary on the page of the run, the page that people read in the log,
 * and a report. Never fails by what was found: the last step of the action does.
 * Environment: RUNNER_TEMP, GITHUB_OUTPUT, GITHUB_STEP_SUMMARY, PREFLIGHT (the folder of the installation), INPUT_*. Outputs: verdict,
 * grade, coverage, answer, result, previous, rollback, exit-code, report.
 */
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { appendFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { env, stdout } from 'node:process'
import { setOutputs } from './outputs.mjs'

const usageError = 2
const internalError = 70

const input = (name) => (env[`INPUT_${name}`] ?? '').trim()

/** `--flag=value`, so that a value can never be taken for a flag. */
const flags = Object.entries({
  ADDRESSES: 'address',
  ADMIN_URL: 'admin-url',
  ENVIRONMENT: 'environment',
  PROXY: 'proxy',
  MANIFEST: 'manifest',
  ACCEPT: 'accept',
  ASSUME_ROLE_ARN: 'assume-role-arn',
  USED_WITHIN: 'used-within',
  GCP_AUDIENCE: 'gcp-audience',
  GCP_IMPERSONATE_SERVICE_ACCOUNT: 'gcp-impersonate-service-account',
  TUNNEL_NAME: 'tunnel-name',
  SINCE: 'since',
  OVERLAP: 'overlap',
  FOR: 'for',
  MIN_CALLS: 'min-calls',
  WAIT: 'wait',
  FROM: 'from',
  SELECT: 'select',
  SKIP: 'skip',
  SERVICE: 'service',
  FAIL_ON: 'fail-on',
  FAIL_ON_UNKNOWN: 'fail-on-unknown',
  TIMEOUT: 'timeout',
  CONFIG: 'config',
  WAIVERS: 'waivers',
  TLS_CA: 'tls-ca',
  TLS_CERT: 'tls-cert',
  TLS_KEY: 'tls-key',
}).flatMap(([name, flag]) => {
  const value = input(name)
  return value === '' ? [] : [`--${flag}=${value}`]
})

/** Inputs with a value on each line, and those that are true or false. */
const lists = Object.entries({ EXTRA_HEADERS: 'extra-header', METADATA: 'metadata' }).flatMap(
  ([name, flag]) =>
    input(name)
      .split(/\s*\n\s*/)
      .filter((line) => line !== '')
      .map((line) => `--${flag}=${line}`),
)
const switches = Object.entries({
  USE_HTTP1: 'use-http1.1',
  GCP_ID_TOKEN: 'gcp-id-token',
  BREAKING: 'breaking',
  FORCE: 'force',
  RISK_EXECUTING_STEPS: 'risk-executing-steps',
}).flatMap(([name, flag]) => (input(name) === 'true' ? [`--${flag}`] : []))

/** With `register`, `replay-on` is a flag. Otherwise it selects a command. */
const replayOn =
  input('REGISTER') === '' || input('REPLAY_ON') === '' ? [] : [`--replay-on=${input('REPLAY_ON')}`]

/** The commands, with the inputs that select them. The first input is the operand. The last command is the default. */
const commands = [
  { words: ['can-i', 'register', ...replayOn], inputs: ['REGISTER', 'MANIFEST'] },
  { words: ['replay', '--output=github'], inputs: replayOn.length === 0 ? ['REPLAY_ON'] : [] },
  { words: ['verify', '--output=github'], inputs: ['VERIFY', 'SMOKE_TEST'] },
  { words: ['can-i', 'remove', 'deployment'], inputs: ['REMOVE'] },
  { words: ['gate', '--output=github'], inputs: ['GATE'] },
  { words: ['check', '--output=github'], inputs: ['PROFILE'] },
]
const selected = commands.filter(({ inputs }) => inputs.some((name) => input(name) !== ''))
const [command = commands.at(-1)] = selected

const folder = mkdtempSync(join(env.RUNNER_TEMP, 'restate-preflight-report-'))
const report = join(folder, 'report.json')
const page = join(folder, 'page.txt')
const rollback = command.words[0] === 'verify' ? join(folder, 'rollback.sh') : ''
const sarif = input('SARIF')
const token = input('ADMIN_TOKEN')
const operand = input(command.inputs[0])
const smokeTest = input('SMOKE_TEST')
/** After `--`, an operand is never taken for a flag. But that is where gate has its command, and verify its smoke test. */
const operands = ['verify', 'gate'].includes(command.words[0])
  ? [
      ...(operand === '' ? [] : [operand]),
      ...(smokeTest === '' ? [] : ['--', 'bash', '-eo', 'pipefail', '-c', smokeTest]),
    ]
  : operand === ''
    ? []
    : ['--', operand]
const args = [
  ...command.words,
  ...flags,
  ...lists,
  ...switches,
  `--output=json=${report}`,
  `--output=pretty=${page}`,
  ...(sarif === '' ? [] : [`--output=sarif=${sarif}`]),
  ...(rollback === '' ? [] : [`--output=sh=${rollback}`]),
  ...operands,
]
const bin = join(env.PREFLIGHT, 'node_modules', '.bin')

/** The exit code of the check. */
const check = () => {
  if (input('VERIFY').startsWith('-')) {
    console.error('Invalid input "verify". Use the ID, URL or ARN of a deployment, or a service.')
    return usageError
  }
  if (/^-|^(?:true|false)$/.test(input('GATE'))) {
    console.error('Invalid input "gate". Use the name of a profile, for example pre-deploy.')
    return usageError
  }
  if (selected.length > 1) {
    const names = selected.map(
      ({ inputs }) =>
        `"${inputs
          .find((name) => input(name) !== '')
          .toLowerCase()
          .replaceAll('_', '-')}"`,
    )
    console.error(`The inputs ${names.join(' and ')} select different commands. Use a step for each.`)
    return usageError
  }
  // Each command has its own deadline, which `for`, `wait` and `timeout` can extend.
  const { status, error } = spawnSync(join(bin, 'restate-preflight'), args, {
    env: {
      ...env,
      ...(token === '' ? {} : { RESTATE_AUTH_TOKEN: token }),
      // The token belongs to the input, whatever URL the job has in its environment.
      ...(token === '' || input('ADMIN_URL') === '' ? {} : { RESTATE_ADMIN_URL: input('ADMIN_URL') }),
      PATH: `${bin}${delimiter}${env.PATH ?? ''}`,
    },
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  if (error !== undefined) console.error(`restate-preflight did not run: ${error.message}`)
  return status ?? internalError
}
const exitCode = check()

// gate has printed its page to stderr.
if (existsSync(page) && command.words[0] !== 'gate') {
  // What a node calls itself must not become a command of the runner.
  const mark = randomUUID()
  stdout.write(`::stop-commands::${mark}\n${readFileSync(page, 'utf8')}\n::${mark}::\n`)
}

/** The other commands write their annotations and their summary themselves. The texts contain names from the cluster, which must stay text. */
const showAnswer = () => {
  const lines = readFileSync(page, 'utf8').trimEnd().split('\n')
  appendFileSync(
    env.GITHUB_STEP_SUMMARY,
    `### restate-preflight\n\n${lines.map((line) => `    ${line}\n`).join('')}`,
  )
  const message = lines.join('\n').replaceAll(/[%\r\n]/g, encodeURIComponent)
  if (exitCode !== 0) stdout.write(`::error title=restate-preflight::${message}\n`)
}

const hasReport = existsSync(report)
if (!hasReport) {
  const meaning = `nothing was checked (exit code ${exitCode}); see the log of this step`
  stdout.write(`::error title=restate-preflight::${meaning}\n`)
  appendFileSync(env.GITHUB_STEP_SUMMARY, `❌ restate-preflight: ${meaning}\n`)
} else if (command.words[0] === 'can-i') {
  showAnswer()
}

const {
  verdict = '',
  grade,
  coverage = '',
  answer = '',
  result = '',
  previous = [],
} = hasReport ? JSON.parse(readFileSync(report, 'utf8')) : {}
setOutputs({
  verdict,
  grade: grade?.letter ?? '',
  coverage,
  answer,
  result,
  previous: previous.length === 1 ? previous[0] : '',
  rollback: existsSync(rollback) ? rollback : '',
  'exit-code': exitCode,
  report: hasReport ? report : '',
})
