import * as Args from '@oclif/core/args'
import * as Flags from '@oclif/core/flags'
import { type Finding, PreflightError } from '@restate-preflight/core'
import { loadWaiverEditing } from '@restate-preflight/config'
import { leftToAccept, selectCluster, type Report } from '@restate-preflight/engine'
import { PreflightCommand } from '../../running/base-command.ts'
import { checkIds } from '../../help/check-page.ts'
import { acceptanceFlags, configFlags, connectionFlags, repeatable } from '../../flags/flags.ts'
import { loadConfiguredPlugins } from '../../plugins/configured-plugins.ts'
import { readReport } from '../../connect/source.ts'
import { changeWaivers } from './change-waivers.ts'
import { waiverExpiryOf } from './expiry.ts'
import { buildWaiverFields, findingOf, noteWaiverEffects } from './finding-of.ts'
import { waiverFileOf } from '../../settings/waiver-file.ts'
import { nameReportedCluster, nameSelectedCluster } from './waiver-cluster.ts'
import { named } from './waiver-names.ts'

export default class WaiverAdd extends PreflightCommand {
  static override summary = 'Accept a known finding for a limited time.'
  static override description = `Adds an entry to the waiver file. A waived finding stays in the report but does not fail the gate. It counts again when it gets worse, or when the waiver expires.

The waiver only applies to the cluster of the report. Without --from, it applies to the cluster that check would read with the same flags.`
  static override examples = [
    {
      description: 'Accept one finding of a report',
      command:
        '<%= config.bin %> waiver add health/node-alive --from report.json --for 7d --reason "new disk is ordered"',
    },
    {
      description: 'Accept everything that is wrong today, so that only new problems fail',
      command:
        '<%= config.bin %> waiver add --all --from report.json --for 30d --reason "before the clean-up"',
    },
    {
      description: 'Accept a check for a node in staging, without a report',
      command:
        '<%= config.bin %> waiver add --cluster staging --check health/node-alive --target node=N3 --for 14d --reason "in repair"',
    },
  ]
  static override args = {
    finding: Args.string({
      description: 'ID of a check, or fingerprint of a finding; with --from, also the ID of a finding (f-…)',
      name: 'FINDING',
      ignoreStdin: true,
    }),
  }
  static override flags = {
    ...configFlags,
    address: connectionFlags.address,
    namespace: connectionFlags.namespace,
    'kube-context': connectionFlags['kube-context'],
    'admin-url': connectionFlags['admin-url'],
    environment: connectionFlags.environment,
    waivers: acceptanceFlags.waivers,
    from: Flags.string({ description: 'JSON report that contains the finding', helpValue: 'REPORT' }),
    all: Flags.boolean({ description: 'accept all counted findings of the report', dependsOn: ['from'] }),
    check: Flags.string({
      description: 'accept a check, or a glob of checks, instead of a finding',
      helpValue: 'CHECK',
    }),
    target: Flags.string({
      ...repeatable,
      description: 'limit the check to a target: node=N3, partition=4, log=1 or cluster; may be repeated',
      helpValue: 'KIND=ID',
    }),
    reason: Flags.string({ required: true, description: 'why the finding is accepted', helpValue: 'TEXT' }),
    for: Flags.string({
      description: 'how long the waiver is valid, for example 7d',
      helpValue: 'TIME',
      exclusive: ['until'],
    }),
    until: Flags.string({
      description:
        'last day (YYYY-MM-DD), or time with Z or an offset (YYYY-MM-DDTHH:MMZ); at most 180 days ahead',
      helpValue: 'DATE',
    }),
    id: Flags.string({
      description: 'ID of the waiver (default: derived from the check and its targets)',
      helpValue: 'ID',
      exclusive: ['all'],
    }),
    owner: Flags.string({ description: 'who is responsible', helpValue: 'NAME' }),
    ticket: Flags.string({ description: 'ticket that tracks the problem', helpValue: 'TICKET' }),
    severity: Flags.string({ description: 'highest severity that is accepted', helpValue: 'SEVERITY' }),
    'max-magnitude': Flags.integer({
      description: 'accept the finding up to this magnitude, for example the number of affected nodes',
      helpValue: 'N',
      min: 0,
    }),
  }

  override async run(): Promise<void> {
    const { args, flags } = await this.parse(WaiverAdd)
    const now = new Date()
    const expires = waiverExpiryOf(flags, now.getTime())
    const loaded = await this.readConfig(flags)
    const settings = this.settingsFrom(loaded, flags)
    const file = waiverFileOf(loaded, settings)
    const { readWaivers, withWaivers } = await loadWaiverEditing()
    const plugins = await loadConfiguredPlugins(settings)
    const context = { checkIds: checkIds(plugins), nowMs: now.getTime() }
    const report = flags.from === undefined ? undefined : await readReport(flags.from)
    const scope = report ? nameReportedCluster(report, flags.cluster) : await nameSelectedCluster(settings)
    const lines = await changeWaivers(file, (text) => {
      const { waivers } = selectCluster(readWaivers(text, file.label, context), { ...settings, ...scope })
      const { subjects, notes } = subjectsOf(args.finding, flags, report, (saved) =>
        leftToAccept(saved, waivers, now.toISOString()),
      )
      if (subjects.length === 0)
        return { text: null, lines: [`${flags.from}: no findings are left to accept.`] }
      const taken = waivers.map(({ id }) => id)
      const entries = named(subjects, taken, flags.id).map(({ id, ...subject }) => ({
        id,
        ...scope,
        ...subject,
        ...given('severity', flags.severity),
        ...given('maxMagnitude', flags['max-magnitude']),
        reason: flags.reason,
        created: now.toISOString().replace(/\.\d+/, ''),
        expires,
        ...given('owner', flags.owner),
        ...given('ticket', flags.ticket),
      }))
      const added = `${file.label}: added ${entries.map(({ id }) => id).join(', ')}, only for the cluster ${scope.cluster}, until ${expires}.`
      return { text: withWaivers(text, file.label, entries, context), lines: [added, ...notes] }
    })
    for (const line of lines) this.log(line)
  }
}

interface SubjectFlags {
  readonly from?: string | undefined
  readonly all: boolean
  readonly severity?: string | undefined
  readonly check?: string | undefined
  readonly target?: readonly string[] | undefined
}

interface Subjects {
  readonly subjects: readonly Readonly<Record<string, unknown>>[]
  /** What the waivers accept or do not accept, if it is not obvious. */
  readonly notes: readonly string[]
}

/** What to accept: one finding of a report, all counted findings, or a check with targets. */
const subjectsOf = (
  finding: string | undefined,
  { from, all, check, target, severity }: SubjectFlags,
  report: Report | undefined,
  allOf: (report: Report) => readonly Finding[],
): Subjects => {
  const ofReport = check === undefined && target === undefined
  if (report !== undefined && ofReport && all !== (finding !== undefined)) {
    const findings = finding === undefined ? allOf(report) : [findingOf(report, finding)]
    return {
      subjects: findings.map(buildWaiverFields),
      notes: [...new Set(findings.flatMap((one) => noteWaiverEffects(one, severity)))],
    }
  }
  if (from === undefined && ofReport && finding?.includes(':') === true)
    return { subjects: [{ fingerprint: finding }], notes: [] }
  if (
    from === undefined &&
    check === undefined &&
    finding?.includes('/') === true &&
    !finding.includes(':')
  ) {
    const note = `The waiver covers all findings of ${finding} up to the accepted severity, including future ones. To accept only the current one, remove the waiver and add it with --from REPORT.`
    return {
      subjects: [{ check: finding, ...given('targets', target) }],
      notes: target === undefined ? [note] : [],
    }
  }
  if (check !== undefined && finding === undefined && from === undefined)
    return { subjects: [{ check, ...given('targets', target) }], notes: [] }
  throw new PreflightError('RP1007', 'Give the ID of a check, or a finding or --all with --from REPORT.')
}

const given = (name: string, value: unknown): Readonly<Record<string, unknown>> =>
  value === undefined ? {} : { [name]: value }
