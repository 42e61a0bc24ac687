import { preflight } from '@restate-preflight/core'
import { restate } from '../../calls.ts'

const describe = restate('invocations', 'describe', '{example}')
const inspect = {
  text: 'Find and fix the cause of the error. Calls that are being retried then continue:',
  command: describe,
} as const
/** The command fails unless a call is paused. */
const resume = {
  text: 'Then resume the paused calls:',
  command: restate('invocations', 'resume', '{service}'),
} as const
const kill = {
  text: 'If a call can never succeed, end it. Use its ID for <INVOCATION>:',
  command: restate('invocations', 'kill', '<INVOCATION>'),
} as const
const ifIntended = {
  text: 'If this is normal for the handler, set its limits under `outages` in the configuration. See:',
  command: preflight('explain', 'services/calls-succeed'),
} as const

/** The steps for calls that are retried, without and with paused ones. */
export const stepsForRetries = [inspect, kill] as const
export const stepsForPaused = [inspect, resume, kill] as const

/** The first step if the failures began with a deployment. */
export const rollBack =
  'To roll back, run the previous code at a new address, and register that address. Calls that have started stay on this deployment.'

const waiting = '{waiting}, the oldest for {age}.'

const calls = {
  details:
    '{handlers|Handler|Handlers}: {handlers}. {deployments|Deployment|Deployments}: {deployments}. Error: {error}.',
  impact: waiting,
  fix: stepsForPaused,
} as const

const outage = { ...calls, details: '{beginning}Deployment: {deployments}. Error: {seen}.' } as const

export const messages = {
  'all-fail': { ...outage, summary: 'All calls to {handlers} fail' },
  'many-fail': { ...outage, summary: 'Many calls to {handlers} fail' },
  'all-end-in-error': {
    ...outage,
    summary: 'All calls to {handlers} end with an error',
    impact: '{ended} failed for good in the last {age}, and none has succeeded.',
    fix: [
      { text: 'Find and fix the cause of the error. These calls are not retried:', command: describe },
      ifIntended,
    ],
  },
  'all-stuck': {
    summary: 'All calls to {handlers} are stuck',
    details: '{beginning}Deployment: {deployments}. No call has succeeded for {age}. {seen}.',
    impact: '{waiting}.',
    fix: [{ text: 'Find out what one of the calls waits for:', command: describe }, ifIntended],
  },
  paused: { ...calls, summary: '{calls} paused in {service}' },
  retried: { ...calls, summary: '{calls} failing in {service}' },
} as const
