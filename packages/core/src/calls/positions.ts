import type { CallGroup, CallPosition } from '../model/index.ts'
import { bytesText, elapsed } from '../words/quantities.ts'

/** Where the calls of a group are. Without a look at one of them, their state shows less. */
export const positionOf = ({ position, state, lock, limit, error }: CallGroup): CallPosition | undefined => {
  if (position !== undefined) return position
  if (state.startsWith('behind')) return { kind: 'key', name: lock }
  if (limit !== undefined) return { kind: 'limit', resource: limit }
  const kind = kindsOfStates[state]
  return kind && { kind, ...(error?.step !== undefined && { name: error.step }) }
}

const kindsOfStates: Partial<Record<CallGroup['state'], CallPosition['kind']>> = {
  retrying: 'retry',
  paused: 'pause',
  'in-step': 'step',
  unstarted: 'queue',
}

/** What this number of calls of a service do, after their subject: `are in the step "screenshot"`. */
export const positionText = (position: CallPosition, service: string, count = 2): string => {
  const { kind, name, dueSeconds, resource, awaitedCall, stateBytes } = position
  const [are, wait, have] = count === 1 ? ['is', 'waits', 'has'] : ['are', 'wait', 'have']
  const named = (noun: string): string => (name ? `the ${noun} ${JSON.stringify(name)}` : `a ${noun}`)
  const inStep = name ? ` in ${named('step')}` : ''
  const aboutKey = [
    ...(awaitedCall === undefined ? [] : [`held by ${awaitedCall}`]),
    ...(stateBytes === undefined
      ? []
      : [stateBytes === 0 ? 'no state' : `${bytesText(stateBytes)} of state`]),
  ].join(', ')
  return {
    step: `${are} in ${named('step')}`,
    code: name
      ? `${are} in the handler's own code, after ${named('step')}`
      : `${have} reached the service, but it sends neither a step nor a result`,
    timer: `${name ? `${have} repeated ${named('step')}, and ` : ''}${wait} for a timer${dueSeconds === undefined ? '' : ` that ${dueText(dueSeconds)}`}`,
    signal: `${wait} for ${name ? named('promise or signal') : 'an awakeable or a signal'}`,
    call: `${wait} for ${name ? `a call to ${name}` : 'another call'}`,
    key: `${wait} for ${named('key')} of ${service}${aboutKey && ` (${aboutKey})`}`,
    limit: `${wait} for the limit ${resource}${name ? ` of ${named('rule')}` : ''}`,
    queue: `${are} accepted, but not started`,
    retry: `${are} being retried${inStep}`,
    pause: `${are} paused${inStep}`,
  }[kind]
}

const dueText = (seconds: number): string =>
  seconds < 0 ? `was due ${elapsed(-seconds * 1_000)} ago` : `fires in ${elapsed(seconds * 1_000)}`
