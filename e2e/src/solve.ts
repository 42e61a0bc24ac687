import type { LocalCluster } from '@restate-preflight/local-cluster'
import { untilNoComplaint } from '@restate-preflight/local-cluster/harness'
import { followAdvice, type Habits } from './advice.ts'
import { recordFaults, type FaultRecord } from './fault-matrix.ts'
import { check, problems, type Report } from './preflight.ts'
import { startWitness } from './witness.ts'

/** Something that goes wrong, and what an operator does about it. */
export interface Fault extends Habits {
  readonly fault: string
  /** The findings, as `check message`. The commands of the first one are executed. */
  readonly finds: readonly [string, ...(readonly string[])]
  /** Default: the fault exists already. */
  readonly provoke?: () => Promise<unknown>
  /** Whether the advice asks to repeat its steps until the problem is gone. */
  readonly repeat?: true
  /** What an operator inserts for placeholders in commands, such as `<NODE>`. */
  readonly choices?: Readonly<Record<string, string>>
  /** What the text asks a person to do, before and after the commands. */
  readonly byHand?: { readonly before?: () => Promise<unknown>; readonly after?: () => Promise<unknown> }
}

/** Faults that are solved together. */
export interface Round {
  readonly faults: readonly Fault[]
  /** The nodes whose addresses are given to the check. Default: those that run. */
  readonly ask?: readonly string[]
  /** The arguments of the check. Default: an audit. It never waits, and re-checks only to get dangerous steps. */
  readonly args?: readonly string[]
  /**
   * Whether each fault is provoked after the finding of the previous one was reported, because it would hide that finding. Default: all faults
   * at the same time.
   */
  readonly inSequence?: true
  /**
   * When the counter in each partition gets its first call. It is required if the advice writes with restatectl: the counters must then keep
   * their values across a restart of all nodes. `after-repair` is for clusters that cannot take calls before.
   */
  readonly counters?: 'before-fault' | 'after-repair'
}

/** A finding when it was first reported. */
interface Sighting {
  readonly state: string
  readonly seconds: number
  readonly finding: Finding
}

/**
 * Provokes faults, waits for their findings, follows the advice, and waits until the findings are gone. Throws if they stay. The fault matrix
 * then shows them as solved.
 */
export const solve = async (
  cluster: LocalCluster,
  { faults, ask, args = ['audit'], inSequence, counters }: Round,
): Promise<void> => {
  const look = async (): Promise<Report> => {
    const asked = cluster.nodes.filter(({ name, running }) => ask?.includes(name) ?? running)
    const addresses = asked.map(({ address }) => address).join(',')
    const run = (confirm: string) =>
      check(addresses, { args: [...args, '--settle', '0', '--confirm', confirm] })
    const report = await run('off')
    const followed = faults.map(({ finds }) => findingIn(report, finds[0]))
    // Dangerous steps are only given for confirmed findings.
    return followed.some((one) => isWithheld(one) || waitsForUnexpected(one, faults)) ? run('all') : report
  }
  await using early = counters === 'before-fault' ? await startWitness(cluster) : undefined
  const sightings = new Map<string, Sighting>()
  for (const together of inSequence === true ? faults.map((fault) => [fault]) : [faults])
    for (const [name, sighting] of await provoke(together, look)) sightings.set(name, sighting)
  const commands = new Map<Fault, readonly string[]>()
  for (const fault of faults) commands.set(fault, await followAll(fault, sightings))
  await untilNoComplaint(async () => {
    const report = await look()
    const left = faults.flatMap(({ finds }) => finds.filter((name) => findingIn(report, name) !== undefined))
    for (const fault of faults) {
      const finding = findingIn(report, fault.finds[0])
      if (fault.repeat !== true || finding === undefined) continue
      const further = await followAdvice(finding, fault.choices, fault)
      commands.set(fault, [...(commands.get(fault) ?? []), ...further])
    }
    return left.length === 0
      ? undefined
      : `not solved: ${left.join(', ')}; all: ${problems(report).join('; ')}`
  }, patience)
  await using late = counters === 'after-repair' ? await startWitness(cluster) : undefined
  const write = [...commands.values()].flat().find((command) => command.includes('restatectl '))
  if (write !== undefined && counters === undefined)
    throw new Error(`set \`counters\`, because the advice writes: ${write}`)
  await (early ?? late)?.expectCallsAcrossRestart()
  const records = faults.flatMap((fault) =>
    fault.finds.map((name): FaultRecord => {
      const [id = '', message = ''] = name.split(' ')
      const { state = '', seconds = 0 } = sightings.get(name) ?? {}
      return {
        fault: fault.fault,
        state,
        check: id,
        message,
        detectedAfterSeconds: seconds,
        solvedBy: [
          ...((commands.get(fault) ?? []).length === 0 ? [] : ['commands' as const]),
          ...(fault.byHand === undefined ? [] : ['operator' as const]),
        ],
      }
    }),
  )
  await recordFaults(records)
}

/** The first sighting of each expected finding. */
const provoke = async (
  faults: readonly Fault[],
  look: () => Promise<Report>,
): Promise<ReadonlyMap<string, Sighting>> => {
  const followed = new Set(faults.map(({ finds }) => finds[0]))
  const brokenAt = new Map<string, number>()
  for (const fault of faults) {
    await fault.provoke?.()
    for (const name of fault.finds) brokenAt.set(name, Date.now())
  }
  const sightings = new Map<string, Sighting>()
  await untilNoComplaint(async () => {
    const report = await look()
    for (const [name, sinceMs] of brokenAt) {
      const finding = findingIn(report, name)
      if (sightings.has(name) || finding === undefined) continue
      if (followed.has(name) && isWithheld(finding)) continue
      const seconds = Math.round((Date.now() - sinceMs) / 1_000)
      sightings.set(name, { state: report.cluster.lifecycle.state, seconds, finding })
    }
    const missing = [...brokenAt.keys()].filter((name) => !sightings.has(name))
    return missing.length === 0
      ? undefined
      : `not found: ${missing.join(', ')}; all: ${problems(report).join('; ')}`
  }, patience)
  return sightings
}

/** Returns the commands that can change something. */
const followAll = async (
  { finds, byHand, choices, ...habits }: Fault,
  sightings: ReadonlyMap<string, Sighting>,
): Promise<readonly string[]> => {
  const finding = sightings.get(finds[0])?.finding
  await byHand?.before?.()
  const commands = finding === undefined ? [] : await followAdvice(finding, choices, habits)
  await byHand?.after?.()
  return commands
}

type Finding = Report['findings'][number]

const findingIn = (report: Report, name: string): Finding | undefined =>
  report.findings.find(({ check: id, message }) => `${id} ${message}` === name)

const isWithheld = (finding: Finding | undefined): boolean =>
  finding?.actions.some(({ text }) => /^Change nothing for this yet|^Bring .* back first/.test(text)) === true

/**
 * Whether the steps wait for a finding that no fault explains. For seconds after a node has died, caches lag and logs get new segments. A
 * single read cannot tell that from damage.
 */
const waitsForUnexpected = (finding: Finding | undefined, faults: readonly Fault[]): boolean =>
  finding?.actions.some(({ text }) => {
    const other = /Solve the finding of (\S+) first/.exec(text)?.[1]
    return (
      other !== undefined && !faults.some(({ finds }) => finds.some((name) => name.startsWith(`${other} `)))
    )
  }) === true

/** Some findings appear only after five minutes. */
const patience = { timeoutMs: 330_000, everyMs: 2_500 }
