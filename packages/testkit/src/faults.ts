import { facts, type Check, type FindingDraft, type Snapshot } from '@restate-preflight/core'
import { collectorOf, errorCodes, type Judgement } from '@restate-preflight/core/host'
import { faultCatalogue, withFault, type Fault } from './fault-catalogue.ts'
import { draftsOf, messageIdOf, checkMistakesIn, observe, type Observed } from './observed.ts'
import { sampleClusters } from './sample-clusters.ts'

/**
 * Number of subjects for which a fact is made unavailable separately, with the following errors. This tests a check while other nodes
 * still answer.
 */
const maxSubjects = 3
const singleFaults = faultCatalogue.filter(
  ({ code }) =>
    code === null ||
    code === errorCodes.nodeSkipped ||
    code === errorCodes.outOfReach ||
    code === errorCodes.noAnswer,
)

/**
 * Tests a check with unavailable facts: each fact with each error of the catalogue, for all subjects together and for single ones. A
 * target that needs the fact must become unknown. It must not pass, be skipped or have a new finding, and the check must not throw an
 * error. For facts in its `absence` setting, a check may behave as declared. A fact that the check never reads cannot be tested,
 * which is also reported: add a snapshot in which it is read.
 * @returns The problems, as sentences; empty if there are none.
 */
export const faults = (check: Check, snapshots = sampleClusters()): readonly string[] => {
  const mistakes = new Set(
    snapshots.flatMap((snapshot) => checkMistakesIn(observe(check, snapshot).judgements)),
  )
  if (mistakes.size > 0) return [...mistakes].map((mistake) => `${check.id} throws an error (${mistake})`)
  return [...misjudgedFaults(check, snapshots), ...unreadNeeds(check, snapshots)]
}

/** The problems with unavailable facts. */
const misjudgedFaults = (check: Check, snapshots: readonly Snapshot[]): readonly string[] => {
  const complaints = snapshots.flatMap((snapshot) => complaintsOn(check, snapshot))
  const alike = Map.groupBy(complaints, ({ need, what }) => `${what} if the fact "${need}" is unavailable`)
  return [...alike].map(([text, group]) => {
    const names = [...new Set(group.map(({ fault }) => fault.name))]
    return `${check.id} ${text} (${names.join(', ')})`
  })
}

/**
 * Facts that the check never reads, so they could not be tested. If the snapshots do not contain a fact, for example a custom one,
 * the check may end before it reads the others, so nothing is reported.
 */
const unreadNeeds = (check: Check, snapshots: readonly Snapshot[]): readonly string[] => {
  const needs = Object.entries(check.facts)
  const isHeld = (id: string) => snapshots.some(({ facts: held }) => Object.keys(held[id] ?? {}).length > 0)
  if (!needs.every(([, { id }]) => isHeld(id))) return []
  const asked = new Set(snapshots.flatMap((snapshot) => askedFor(check, observe(check, snapshot))))
  return needs
    .filter(([, { id }]) => !asked.has(id) && id !== facts.step.id)
    .map(
      ([need]) =>
        `${check.id} never reads the fact "${need}" in these snapshots. Add a snapshot in which it does.`,
    )
}

/** IDs of the facts that were read. A check can use a fact under two names. */
const askedFor = (check: Check, { readings }: Observed): readonly string[] =>
  [...readings.values()].flat().flatMap(({ name }) => check.facts[name]?.id ?? [])

interface Complaint {
  readonly need: string
  readonly fault: Fault
  readonly what: string
}

const complaintsOn = (check: Check, snapshot: Snapshot): readonly Complaint[] => {
  const sound = observe(check, snapshot)
  const asked = new Set([...sound.readings.values()].flat().map(({ name }) => name))
  return Object.entries(check.facts).flatMap(([need, fact]) => {
    // A fact that was not read has no effect.
    if (!asked.has(need)) return []
    const subjects = Object.keys(snapshot.facts[fact.id] ?? {})
    if (subjects.length === 0) return complaintsAboutAbsent(check, need, sound)
    // Removing the entry of a node that is already down would make the fact look complete.
    const read = subjects.filter((subject) => snapshot.facts[fact.id]?.[subject]?.status === 'collected')
    const single = subjects.length > 1 ? read.slice(0, maxSubjects) : []
    const trials = [
      ...faultCatalogue.map((fault) => ({ need, fault, sound, subject: undefined })),
      ...single.flatMap((subject) => singleFaults.map((fault) => ({ need, fault, sound, subject }))),
    ]
    return trials.flatMap((trial) => {
      const { judgements } = observe(check, withFault(snapshot, fact, trial.fault, trial.subject))
      return complaintsAbout(check, trial, judgements).map((what) => ({ need, fault: trial.fault, what }))
    })
  })
}

/**
 * A fact that the snapshot does not contain, for example a custom one, is already unavailable, so there must be no findings about it, and a check of a
 * custom fact must not pass.
 */
const complaintsAboutAbsent = (check: Check, need: string, sound: Observed): readonly Complaint[] => {
  const [fault] = faultCatalogue.filter(({ code }) => code === null)
  if (fault === undefined || check.absence?.spared?.includes(need) === true) return []
  const asking = sound.judgements.filter(
    ({ target }) => sound.readings.get(target.id)?.some((reading) => reading.name === need) === true,
  )
  const found = new Set(draftsOf(asking).map(messageIdOf))
  const fact = check.facts[need]
  const isOwn = fact !== undefined && collectorOf(fact) !== undefined
  const passes = isOwn && asking.some(({ outcome }) => outcome.kind === 'pass')
  return [...[...found].map((message) => `reports ${message}`), ...(passes ? ['passes'] : [])].map(
    (what) => ({
      need,
      fault,
      what,
    }),
  )
}

interface Trial {
  readonly need: string
  readonly fault: Fault
  /** Undefined if the fact is unavailable for all subjects. */
  readonly subject: string | undefined
  readonly sound: Observed
}

const complaintsAbout = (check: Check, trial: Trial, judgements: readonly Judgement[]): readonly string[] => {
  const { judged = [], spared = [], reported = [] } = check.absence ?? {}
  const isSpared = spared.includes(trial.need)
  const isJudged = judged.includes(trial.need) && trial.fault.observed
  const known = draftsOf(trial.sound.judgements)
  const sick = new Set(
    trial.sound.judgements.filter(({ outcome }) => outcome.kind === 'finding').map(({ target }) => target.id),
  )
  const findings = judgements.flatMap((judgement) => {
    if (isJudged || (isSpared && sick.has(judgement.target.id))) return []
    const fresh = draftsOf([judgement]).find((draft) => !known.some((other) => covers(other, draft)))
    return fresh === undefined ? [] : [`reports ${messageIdOf(fresh)}`]
  })
  const resting = judgements.filter(({ target }) => !isSpared && !isJudged && restsOn(trial, target.id))
  const passes = resting.some(({ outcome }) => outcome.kind === 'pass')
  const maySkip =
    (reported.includes(trial.need) && trial.fault.observed) || isGiven(check.facts[trial.need]?.id)
  const skips =
    !maySkip &&
    resting.some(({ target, outcome }) => outcome.kind === 'skipped' && !isSkippedAnyway(trial, target.id))
  return [
    ...checkMistakesIn(judgements).map((mistake) => `throws an error (${mistake})`),
    ...new Set(findings),
    ...(passes ? ['passes'] : []),
    ...(skips ? ['is skipped'] : []),
  ]
}

/** Whether a finding is the same, even if fewer targets are known. */
const covers = (whole: FindingDraft, part: FindingDraft): boolean =>
  whole.message === part.message &&
  part.targets.every(({ kind, id }) =>
    whole.targets.some((target) => target.kind === kind && target.id === id),
  )

/** Whether the fact depends on user input, or exists only if something has happened. Without it, the check may be skipped. */
const isGiven = (fact: string | undefined): boolean =>
  [facts.earlierSnapshot, facts.history, facts.pods, facts.restarts, facts.memberReads, facts.step].some(
    ({ id }) => id === fact,
  )

/**
 * Whether the target was already skipped, or the fact was not requested or is unreachable from this machine only. Runs convert these
 * errors to a skip.
 */
const isSkippedAnyway = ({ fault, sound }: Trial, target: string): boolean =>
  fault.code === errorCodes.nodeSkipped ||
  fault.code === errorCodes.outOfReach ||
  sound.judgements.some((judgement) => judgement.target.id === target && judgement.outcome.kind === 'skipped')

/**
 * Whether a target needs the fact. A single missing answer of many may be acceptable, for example for a quorum, but not the answer of
 * the target itself.
 */
const restsOn = ({ need, subject, sound }: Trial, target: string): boolean =>
  (subject === undefined || subject === target) &&
  sound.readings
    .get(target)
    ?.some(
      (reading) =>
        reading.name === need && reading.gave && (subject === undefined || reading.subject === target),
    ) === true
