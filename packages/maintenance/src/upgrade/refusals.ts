import { agree, counted, facts, list, preflight, type Snapshot, valueOf } from '@restate-preflight/core'
import { changeCalls, rejectedDeployments, selectionOf } from '@restate-preflight/core/helpers'
import { countOf, storedCalls, toAction } from '@restate-preflight/core/host'
import { type RuleAnswer, noDetails, sameQuestion } from '../question/question.ts'
import { endedProtocol, findUnreadCalls } from './ended-calls.ts'
import { pathRefusal, type UpgradeRefusal, type VersionSituation } from './path.ts'

/** Null if nothing that was read forbids the new version. */
export const versionUnsupported = (situation: VersionSituation): RuleAnswer | null => {
  const { parts, snapshot, question } = situation
  const { to, nodes } = question
  if (to === undefined) return null
  const ofPath = pathRefusal(parts, nodes, to)
  const [first, ...others] = [ofPath, rejectionRefusal(snapshot, to), endedCallsRefusal(snapshot, to)].filter(
    (refusal) => refusal !== null,
  )
  if (first === undefined) return null
  const all = [first, ...others]
  return {
    ...noDetails,
    answer: 'no',
    because: first.because,
    blockers: all.map(({ because }) => ({ subsystem: 'versions', reason: because, count: 1, examples: [] })),
    nextSteps: all.flatMap(({ nextSteps }) => nextSteps),
    // Calls can end and services can be registered meanwhile.
    isFinal: ofPath !== null,
  }
}

/** The new version ends certain calls for good, and it could not be read whether there are any. */
export const callsUnread = ({ parts, snapshot, question }: VersionSituation): RuleAnswer | null => {
  const { step, to } = question
  if (step !== 'upgrade' || to === undefined) return null
  const unread = findUnreadCalls(snapshot, to)
  if (unread === null) return null
  const { protocol, because } = unread
  return {
    ...noDetails,
    answer: 'unknown',
    because,
    nextSteps: [
      toAction({
        text: 'Ask again with an address of the Admin API that this machine can reach:',
        command: sameQuestion(parts.configuration, question, '--admin-url', '<URL>'),
      }),
      {
        text: `Or run \`restate-preflight calls --max-protocol ${protocol} --ids --admin-url URL\` on a machine that reaches this Admin API. If it exits with 0 and lists no calls, install the version with \`plan rolling-restart\` or \`can-i restart\`.`,
      },
    ],
  }
}

/** Services that would stop working on this version. */
const rejectionRefusal = (snapshot: Snapshot, to: string): UpgradeRefusal | null => {
  const deployments = valueOf(snapshot, facts.deployments) ?? []
  const rejected = rejectedDeployments(to, deployments, valueOf(snapshot, facts.services) ?? [])
  const [first] = rejected
  if (first === undefined) return null
  const { id, maxProtocol } = first.deployment
  const others = agree(
    rejected.length,
    '',
    `, and to the services of ${counted(rejected.length - 1, 'more deployment')}`,
  )
  return {
    because: `Restate ${to} rejects all calls to ${list(first.services)}${others}. Deployment ${id} supports service protocols up to ${maxProtocol}, but ${first.neededProtocol} is needed. Register a version with a newer SDK first`,
    nextSteps: [],
  }
}

const endedCallsRefusal = (snapshot: Snapshot, to: string): UpgradeRefusal | null => {
  const protocol = endedProtocol(snapshot, to)
  if (protocol === null) return null
  const started = valueOf(snapshot, storedCalls)?.started ?? []
  const ended = started.filter((calls) => calls.protocol <= protocol)
  const [first] = ended
  if (first === undefined) return null
  const count = countOf(ended)
  const cancel = changeCalls('cancel', selectionOf(ended, { places: [{}], maxProtocol: protocol }))
  return {
    because: `Restate ${to} would end ${counted(count, 'open call')} with service protocol ${protocol} or older (RT0020)${agree(count, ':', ', for example')} ${first.example} on deployment ${first.deployment}`,
    nextSteps: [
      toAction({
        text: 'Let these calls complete before you upgrade. To list them:',
        command: preflight('calls', '--max-protocol', String(protocol), '--ids'),
      }),
      toAction({ text: 'Or cancel these calls:', command: cancel }),
    ],
  }
}
