import { preflight } from '@restate-preflight/core'
import { describeEnding, restate } from '@restate-preflight/core/helpers'

/** `restate invocations describe` shows no error for calls that are retried or paused, and quick calls have no example. */
const describe = preflight('calls', '{target}')

/** The first step for calls that are retried or paused. The others depend on where the calls are. */
export const inspect = { text: 'Find and fix the cause of the error:', command: describe } as const

const ifIntended = {
  text: 'If this is normal for the handler, set its limits under `outages` in the configuration. See:',
  command: preflight('explain', 'services/calls-succeed'),
} as const

const waiting = '{waiting}, the oldest for {age}.'

const calls = {
  details:
    'Error: {error}. {beginning}{handlers|Handler|Handlers}: {handlers}. {deployments|Deployment|Deployments}: {deployments}.',
  impact: waiting,
  fix: [inspect],
} as const

const outage = { ...calls, details: 'Error: {seen}. {beginning}Deployment: {deployments}.' } as const

const forErrors = [
  { text: 'Find and fix the cause of the error. These calls are not retried:', command: describe },
  ifIntended,
] as const

const forWaits = [{ text: 'Find out what the calls wait for:', command: describe }, ifIntended] as const

const late = {
  details: '{seen}. {beginning}Deployment: {deployments}.',
  impact: '{share} of the last {age} are late.',
  fix: forWaits,
} as const

const doubt = {
  details: 'Error: {seen}.',
  impact: '{ended} failed in the last {age}. It is not clear that this is an outage.',
  fix: [inspect, ifIntended],
} as const

export const messages = {
  'all-fail': { ...outage, summary: 'All calls to {handlers} fail' },
  'many-fail': { ...outage, summary: 'Many calls to {handlers} fail' },
  'all-end-in-error': {
    ...outage,
    summary: 'All calls to {handlers} end with an error',
    impact: '{ended} failed permanently in the last {age}, and none has succeeded.',
    fix: forErrors,
  },
  'many-end-in-error': {
    ...outage,
    summary: 'Many calls to {handlers} end with an error',
    impact: '{share} have failed permanently in the last {age}.',
    fix: forErrors,
  },
  'all-stuck': {
    summary: 'All calls to {handlers} are stuck',
    details: '{seen}. No call has succeeded for {age}. {beginning}Deployment: {deployments}.',
    impact: '{waiting}.',
    fix: forWaits,
  },
  'many-stuck': { ...late, summary: 'Many calls to {handlers} are stuck' },
  slow: { ...late, summary: 'Calls to {handlers} take far longer than usual' },
  'new-error': { ...doubt, summary: 'Calls to {handlers} have a new error' },
  'returned-error': { ...doubt, summary: 'Calls to {handlers} have an error of an earlier incident' },
  'few-errors': { ...doubt, summary: 'A few more calls to {handlers} fail than usual' },
  hanging: {
    canExpire: true,
    summary: 'Some calls to {handlers} hang',
    details: '{seen}. They have stood for far longer than successful calls need.',
    impact: waiting,
    fix: forWaits,
  },
  'left-hanging': {
    canExpire: true,
    summary: 'Calls to {handlers} from an earlier release still hang',
    details: '{seen}.',
    impact: waiting,
    fix: [
      {
        text: 'See what the calls wait for. To list them all, add --ids:',
        command: preflight('calls', '{handler}'),
      },
      'A later release does not repair these calls. Give them what they wait for, or cancel them and start them again.',
      ifIntended,
    ],
  },
  'loop-stopped': {
    canExpire: true,
    summary: 'The loop {loop} has stopped',
    details: 'Its last call failed before it scheduled the next one. {others}Error: {seen}.',
    impact: 'It has not run for {age}, and does not start again by itself.',
    fix: [
      {
        text: `Fix the cause of the error. Then start the loop again, for example with a new run of its last call. This repeats every step of that call, also a payment. It ${describeEnding('restart-as-new')}:`,
        command: restate('invocations', 'restart-as-new', '--yes', '{example}'),
      },
      ifIntended,
    ],
  },
  'new-delay': {
    summary: 'Some calls to {handlers} take far longer than before',
    details: '{seen}.',
    impact: '{ended} been late. It is not clear that this is an outage.',
    fix: forWaits,
  },
  'more-waits': {
    isInconclusive: true,
    summary: 'More calls to {handlers} wait than before the last release',
    details: '{seen}.',
    impact: waiting,
    fix: [
      forWaits[0],
      {
        ...ifIntended,
        text: 'If the wait is intended, such as a new approval step, set the `duration` of the handler under `outages`. See:',
      },
    ],
  },
  'few-succeed': { ...doubt, summary: 'Too few calls to {handlers} succeed' },
  'few-end': {
    summary: 'Calls to {handlers} wait, and few or none have ended',
    details: '{seen}.',
    impact: waiting,
    fix: forWaits,
  },
  'no-answer': {
    isInconclusive: true,
    summary: 'No call to {handlers} has ever been answered',
    details: '{seen}.',
    impact: waiting,
    fix: [
      {
        text: 'Read the log of the service, and check that its SDK supports its runtime. To see the calls:',
        command: describe,
      },
      { ...ifIntended, text: 'If calls may take this long, set their `duration` under `outages`. See:' },
    ],
  },
  paused: { ...calls, summary: '{calls} paused in {service}' },
  retried: { ...calls, summary: '{calls} failing in {service}' },
  'next-attempt': {
    summary: '{calls} for another attempt in {service}',
    details:
      '{beginning}{change} {handlers|Handler|Handlers}: {handlers}. Last error, on {deployments}: {error}.',
    impact: waiting,
    fix: ['The next attempt starts by itself, as the retry policy sets it.'],
  },
} as const
