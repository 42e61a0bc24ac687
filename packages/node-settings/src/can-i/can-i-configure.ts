import {
  type ActionText,
  agree,
  type Answer,
  counted,
  facts,
  valueOf,
  versionsInUse,
} from '@restate-preflight/core'
import { instantOf, shellWord, toAction } from '@restate-preflight/core/host'
import {
  abortCause,
  type Clock,
  reportSchemaVersion,
  signalExitCode,
  type SnapshotSource,
} from '@restate-preflight/engine'
import { everyRunReads, exitCodeByAnswer, fullRequest, operatorNotes } from '@restate-preflight/engine/parts'
import { type ClusterFit, compareWithCluster } from './compare-with-cluster.ts'
import type { CanIConfigureReport, SettingProblem } from './configure-report.ts'
import type { Examination } from './examination.ts'
import { compareImage, type VersionJudge } from './image-version.ts'
import { compareTurnedOn, type SettingsJudge } from './turned-on.ts'

export interface CanIConfigureInput extends Pick<CanIConfigureReport, 'tool' | 'files' | 'settings'> {
  /** One for each server that the files define. */
  readonly examinations: readonly Examination[]
  /** The keys and variables whose problems are accepted. */
  readonly accept: readonly string[]
  /** Null without a cluster. */
  readonly source: SnapshotSource | null
  /** The name of this machine, which is the default name of a node on it. */
  readonly hostName: string
  readonly judgeVersion: VersionJudge
  readonly judgeSettings: SettingsJudge
  readonly signal: AbortSignal
  readonly clock: Clock
}

/** Whether a configuration can be used, from what the server program has shown and from the cluster, if there is one. */
export const canIConfigure = async (input: CanIConfigureInput): Promise<CanIConfigureReport> => {
  const { examinations, accept, source, signal } = input
  const applied = examinations.flatMap((one) => one.applied ?? [])
  const isRefused = applied.length < examinations.length
  const snapshot = isRefused ? undefined : await source?.collect({ ...request, signal })
  const comparisons: ClusterFit[] = []
  if (source !== null && snapshot !== undefined) {
    for (const one of applied) comparisons.push(compareWithCluster(one, snapshot, input.hostName))
    for (const one of examinations)
      comparisons.push(
        await compareImage(one, { source, snapshot, signal }, input.judgeVersion),
        ...(await compareTurnedOn(one, { source, snapshot, signal }, input.judgeSettings)),
      )
  }
  const problems = distinct([...examinations, ...comparisons].flatMap((one) => one.problems)).toSorted(
    (a, b) =>
      rules[a.rule].rank - rules[b.rule].rank ||
      input.files.indexOf(a.file ?? '') - input.files.indexOf(b.file ?? '') ||
      (a.line ?? 0) - (b.line ?? 0),
  )
  const accepted = problems.filter((problem) => accept.includes(acceptedAs(problem) ?? ''))
  const blockers = problems.filter((problem) => !accepted.includes(problem))
  const [first] = blockers
  const answer = first === undefined ? 'yes' : rules[first.rule].answer
  const cluster = snapshot && valueOf(snapshot, facts.nodesConfiguration)
  const needless = isRefused ? [] : accept.filter((key) => !problems.some((one) => one.key === key))
  const steps = comparisons.flatMap((one) =>
    one.problems.some((own) => blockers.includes(own)) ? one.steps : [],
  )
  return {
    schemaVersion: reportSchemaVersion,
    tool: input.tool,
    step: 'configure',
    files: input.files,
    settings: input.settings,
    serverVersion: examinations[0]?.version ?? null,
    cluster:
      cluster === undefined
        ? null
        : {
            name: cluster.clusterName,
            versions: versionsInUse(cluster)
              .map((inUse) => inUse.version)
              .toReversed(),
          },
    takenAt: instantOf(input.clock.now()),
    answer,
    rule: first?.rule ?? 'settings-read',
    exitCode: signalExitCode(abortCause(signal)) ?? exitCodeByAnswer[answer],
    because: `${becauseOf(blockers, accepted, input)}${answer === 'yes' ? '. The server was not started' : ''}`,
    blockers,
    accepted,
    notes: [
      ...distinct(comparisons.flatMap(({ notes }) => notes)),
      ...(snapshot === undefined ? [] : operatorNotes(snapshot)),
      ...(isRefused && source !== null ? ['The settings were not compared with the cluster.'] : []),
      ...distinct(examinations.flatMap(({ notes }) => notes)),
      ...needless.map((key) => `--accept ${key} matches no problem.`),
    ],
    nextSteps: [...stepsFor(blockers), ...distinct(steps)].map(toAction),
  }
}

const request = fullRequest([
  ...everyRunReads,
  facts.nodesConfiguration,
  facts.partitionTable,
  facts.logs,
  facts.settings,
])

/** Servers can share lines of a file. */
const distinct = <T>(all: readonly T[]): readonly T[] => [
  ...new Map(all.map((one) => [JSON.stringify(one), one])).values(),
]

interface SettingRule {
  /** The problem with the lowest rank gives the answer. */
  readonly rank: number
  readonly answer: Answer
  readonly canBeAccepted: boolean
}

const rules: Readonly<Record<SettingProblem['rule'], SettingRule>> = {
  'file-refused': { rank: 0, answer: 'no', canBeAccepted: false },
  'value-refused': { rank: 1, answer: 'no', canBeAccepted: false },
  'version-unsupported': { rank: 2, answer: 'no', canBeAccepted: true },
  'cut-off-from-data': { rank: 2, answer: 'no', canBeAccepted: true },
  'cluster-splits': { rank: 2, answer: 'no', canBeAccepted: true },
  'operator-refuses': { rank: 2, answer: 'no', canBeAccepted: true },
  'delayed-sends': { rank: 2, answer: 'no', canBeAccepted: true },
  'key-ignored': { rank: 3, answer: 'no', canBeAccepted: true },
  'value-ignored': { rank: 3, answer: 'no', canBeAccepted: true },
  'not-finished': { rank: 4, answer: 'unknown', canBeAccepted: false },
  'cluster-unread': { rank: 5, answer: 'unknown', canBeAccepted: false },
  'node-name-unknown': { rank: 6, answer: 'unknown', canBeAccepted: true },
  'version-unknown': { rank: 6, answer: 'unknown', canBeAccepted: true },
  'sends-unread': { rank: 6, answer: 'unknown', canBeAccepted: true },
}

const acceptedAs = ({ rule, key }: SettingProblem): string | null => (rules[rule].canBeAccepted ? key : null)

const isIgnored = ({ rule }: SettingProblem): boolean => rule === 'key-ignored' || rule === 'value-ignored'

const becauseOf = (
  blockers: readonly SettingProblem[],
  accepted: readonly SettingProblem[],
  { examinations: [examination], settings }: CanIConfigureInput,
): string => {
  const restate = examination?.version == null ? 'Restate' : `Restate ${examination.version}`
  const share = (count: number) => `${count} of ${counted(settings, 'setting')}`
  const ignored = blockers.filter(isIgnored).length
  const refused = blockers.filter(({ rule }) => rule === 'value-refused').length
  const [first] = blockers
  switch (first?.rule) {
    case undefined: {
      const unread = accepted.filter(isIgnored).length
      if (unread > 0) return `${restate} reads ${share(settings - unread)}, and the rest is accepted`
      if (settings === 0) return `there are no settings, so ${restate} uses its defaults`
      return `${restate} reads ${agree(settings, 'the setting', `all ${settings} settings`)}`
    }
    case 'file-refused':
      return `${restate} would not start with ${first.file ?? 'these files'}`
    case 'value-refused':
      return `${restate} would not start. It refuses ${share(refused)}${ignored > 0 ? `, and ignores ${ignored}` : ''}`
    case 'version-unsupported':
      return 'the cluster cannot be upgraded to the version of the image'
    case 'version-unknown':
      return 'it is not known whether the cluster can be upgraded to the version of the image'
    case 'cut-off-from-data':
      return 'the node would be cut off from its data'
    case 'cluster-splits':
      return 'the nodes may not form one cluster'
    case 'operator-refuses':
      return 'restate-operator would not provision the cluster'
    case 'delayed-sends':
      return 'the settings start a migration that delayed sends can crash'
    case 'sends-unread':
      return 'the settings start a migration, and it is not known whether delayed sends can crash it'
    case 'key-ignored':
    case 'value-ignored':
      return `${restate} ignores ${share(ignored)}`
    case 'node-name-unknown':
      return 'the node may get another name'
    case 'not-finished':
    case 'cluster-unread':
      return first.reason
  }
}

const stepsFor = (blockers: readonly SettingProblem[]): readonly ActionText[] => {
  // Delayed sends have their own steps, because the setting itself is correct.
  const keys = blockers
    .filter(({ rule }) => rule !== 'delayed-sends' && rule !== 'sends-unread')
    .map(acceptedAs)
  if (blockers.some(({ rule }) => rule === 'file-refused' || rule === 'value-refused'))
    return ['Correct the settings, and ask again.']
  const [key, ...others] = keys.filter((one) => one !== null)
  if (key === undefined) return []
  return others.length === 0
    ? [`Correct the setting. If it is intended, ask again with --accept ${shellWord(key)}`]
    : [`Correct the settings. To keep one, name it, for example with --accept ${shellWord(key)}`]
}
