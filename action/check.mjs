/**
 * Runs `restate-preflight check`, or `can-i register`: annotations, a summary on the page of the run, the page that people read in the log,
 * and a report. Never fails by what was found: the last step of the action does.
 * Environment: RUNNER_TEMP, GITHUB_OUTPUT, GITHUB_STEP_SUMMARY, PREFLIGHT (the folder of the installation), INPUT_*. Outputs: verdict,
 * grade, coverage, answer, exit-code, report.
 */
import { spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { appendFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { env, stdout } from 'node:process'
import { setOutputs } from './outputs.mjs'

/** The run has a deadline of its own (--timeout). */
const limitMs = 1_800_000
const usageError = 2
const internalError = 70

const input = (name) => (env[`INPUT_${name}`] ?? '').trim()

/** `--flag=value`, so that a value can never be taken for a flag. */
const flags = Object.entries({
  ADDRESSES: 'address',
  ADDRESS: 'address',
  ADMIN_URL: 'admin-url',
  MANIFEST: 'manifest',
  ACCEPT: 'accept',
  ASSUME_ROLE_ARN: 'assume-role-arn',
  WAIT: 'wait',
  FROM: 'from',
  SELECT: 'select',
  SKIP: 'skip',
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

const folder = mkdtempSync(join(env.RUNNER_TEMP, 'restate-preflight-report-'))
const report = join(folder, 'report.json')
const page = join(folder, 'page.txt')
const profile = input('PROFILE')
const sarif = input('SARIF')
const address = input('REGISTER')
const token = input('ADMIN_TOKEN')
const isQuestion = address !== '' || input('MANIFEST') !== ''
const headers = input('EXTRA_HEADERS')
  .split(/\s*\n\s*/)
  .filter((line) => line !== '')
const operand = isQuestion ? address : profile
const args = [
  ...(isQuestion ? ['can-i', 'register'] : ['check', '--output=github']),
  ...flags,
  ...headers.map((header) => `--extra-header=${header}`),
  ...(input('USE_HTTP1') === 'true' ? ['--use-http1.1'] : []),
  `--output=json=${report}`,
  `--output=pretty=${page}`,
  ...(sarif === '' ? [] : [`--output=sarif=${sarif}`]),
  ...(operand === '' ? [] : ['--', operand]),
]
const bin = join(env.PREFLIGHT, 'node_modules', '.bin')

/** The exit code of the check. */
const check = () => {
  if (input('ADDRESSES') !== '' && input('ADDRESS') !== '') {
    console.error('The inputs "addresses" and "address" have the same meaning. Use only one of them.')
    return usageError
  }
  if (isQuestion && profile !== '') {
    console.error('The input "profile" is for checks, not for a registration. Use a step for each.')
    return usageError
  }
  const { status, error } = spawnSync(join(bin, 'restate-preflight'), args, {
    env: {
      ...env,
      ...(token === '' ? {} : { RESTATE_AUTH_TOKEN: token }),
      PATH: `${bin}${delimiter}${env.PATH ?? ''}`,
    },
    stdio: ['ignore', 'inherit', 'inherit'],
    timeout: limitMs,
  })
  if (error !== undefined) console.error(`restate-preflight did not run: ${error.message}`)
  return status ?? internalError
}
const exitCode = check()

if (existsSync(page)) {
  // What a node calls itself must not become a command of the runner.
  const mark = randomUUID()
  stdout.write(`::stop-commands::${mark}\n${readFileSync(page, 'utf8')}\n::${mark}::\n`)
}

/** `check` writes its annotations and its summary itself. The texts contain names from the cluster, which must stay text. */
const showAnswer = () => {
  const lines = readFileSync(page, 'utf8').trimEnd().split('\n')
  appendFileSync(
    env.GITHUB_STEP_SUMMARY,
    `### restate-preflight\n\n${lines.map((line) => `    ${line}\n`).join('')}`,
  )
  const message = lines.join('\n').replaceAll(/[%\r\n]/g, encodeURIComponent)
  if (exitCode !== 0) stdout.write(`::error title=restate-preflight::${message}\n`)
}

if (existsSync(report)) {
  const { verdict = '', grade, coverage = '', answer = '' } = JSON.parse(readFileSync(report, 'utf8'))
  if (isQuestion) showAnswer()
  setOutputs({ verdict, grade: grade?.letter ?? '', coverage, answer, 'exit-code': exitCode, report })
} else {
  const meaning = `nothing was checked (exit code ${exitCode}); see the log of this step`
  stdout.write(`::error title=restate-preflight::${meaning}\n`)
  appendFileSync(env.GITHUB_STEP_SUMMARY, `❌ restate-preflight: ${meaning}\n`)
  setOutputs({ verdict: '', grade: '', coverage: '', answer: '', 'exit-code': exitCode, report: '' })
}
