/** A rollback as a POSIX shell script. Texts from the cluster appear only as quoted words, and never in comments. */
import { type Command, preflight } from '@restate-preflight/core'
import {
  type CallQuery,
  isBefore,
  noteOnPause,
  restate,
  type Rollback,
  stepsToGoBack,
} from '@restate-preflight/core/helpers'
import {
  askToRollBack,
  callsOfRollback,
  changeEach,
  listCalls,
  noteOnWaits,
  registerAgain,
  shellWord,
  sqlText,
} from '@restate-preflight/core/host'
import { printable } from '@restate-preflight/reporters/formats'

/** Where the script runs. */
export interface ScriptSetting {
  /** A command with what it needs to reach the cluster. */
  readonly print: (command: Command) => string
  readonly version: string | undefined
  /** The folder of this command, which is not on the path after npx or the GitHub action has ended. */
  readonly binFolder?: string | undefined
}

/** The script for a run without a rollback. */
export const idleScript = `#!/bin/sh
# Written by restate-preflight verify.
echo 'Nothing was rolled back: the last run of verify has no rollback.'
`

/** The script that registers the previous code, repairs the calls, and exits with 0 only if none still fails. */
export const rollbackScript = (rollback: Rollback, setting: ScriptSetting): string => {
  const parts =
    rollback.way === 'operator'
      ? [
          `refuse ${lines(...adviceOf(rollback), `Then move the failing calls with the steps of: ${setting.print(preflight('check'))}`)}`,
        ]
      : [
          argumentsPart(rollback),
          registerPart(rollback, setting),
          callsPart(rollback, setting),
          repairPart(rollback, setting),
        ]
  return `${[head, ...parts].join('\n\n')}\n`
}

const head = String.raw`#!/bin/sh
# Undoes one release. Written by restate-preflight verify. After an interruption, run it again.
#
#   sh FILE [ADDRESS] [flags of restate deployments register]
#
# Exit code 0: no call still fails. 1: some calls are left, or could not be read. 2: nothing was changed.
# shellcheck disable=SC2016
set -eu

say() { printf '%s\n' "$@" >&2; }
refuse() { say "$@" 'Nothing was changed.'; exit 2; }
unread() { say 'The calls could not be read. Run this script again.'; exit 1; }`

const lines = (...texts: readonly string[]): string => printable(texts).map(shellWord).join(' \\\n    ')

const adviceOf = (rollback: Rollback): readonly string[] =>
  stepsToGoBack(rollback).map(({ text }) => text.replace(/:$/, '.'))

const withoutSlash = (address: string): string => shellWord(address.replace(/\/$/, ''))

/** Sets `address`, and leaves the flags in the arguments. */
const argumentsPart = (rollback: Rollback): string => {
  const { from, to, way } = rollback
  const taking = `release=${withoutSlash(from.address)}
address=${shellWord(to?.address ?? '')}
case \${1:--} in -*) ;; *) address=$1; shift ;; esac`
  if (to === null)
    return `${taking}
if [ -z "$address" ]${way === 'new-address' ? ' || [ "${address%/}" = "$release" ]' : ''}; then
  refuse ${lines(...adviceOf(rollback))} \\
    "Once that code runs, this script registers it and repairs the calls: sh $0 ADDRESS [FLAGS]"
fi`
  const { flags = [], headerNames = [] } = to
  const options = [
    ...headerNames.map(
      (name) =>
        `has ${shellWord(`${name}=`)} || refuse ${lines(`${to.id} has a header that may be a secret. Add: --extra-header ${name}=VALUE`)}`,
    ),
    ...flags.map(
      (flag) =>
        `has ${shellWord(/^--metadata=([^=]*=)/.exec(flag)?.[1] ?? flag.replace(/=.*/s, ''))} || set -- "$@" ${shellWord(flag)}`,
    ),
  ]
  if (options.length === 0) return taking
  return `${taking}

# A forced registration drops the options that it does not repeat.
given=" $*"
has() { printf '%s\\n' "$given" | grep -iqF -e " $1" -e "=$1"; }
if [ "\${address%/}" = ${withoutSlash(to.address)} ]; then
  ${options.join('\n  ')}
fi`
}

/**
 * One row: `live` while the services are as the release left them, or their address after one further registration. Replicas that register
 * themselves at the address of the release make several.
 */
const stateQuery = ({ from, services }: Rollback): string => {
  const revision = `CASE name ${services.map(({ name, revision }) => `WHEN ${sqlText(name)} THEN ${revision}`).join(' ')} END`
  return `SELECT min(own) AS state FROM (
    SELECT CASE WHEN id = ${sqlText(from.id)} AND since = 0 THEN 'live'
      WHEN id = ${sqlText(from.id)} OR since = 1 THEN rtrim(endpoint, '/') ELSE 'other' END AS own
    FROM (SELECT deployment_id, CAST(revision AS BIGINT) - ${revision} AS since FROM sys_service)
    JOIN sys_deployment ON id = deployment_id WHERE since IS NOT NULL
  ) HAVING min(own) = max(own)`
}

const registerPart = (rollback: Rollback, { print, binFolder }: ScriptSetting): string => {
  const notes = rollback.to === null ? [] : rollback.notes
  return `${binFolder === undefined ? '' : `PATH=$PATH:${shellWord(binFolder)}\n`}read_state() {
  ${print(restate('-y', 'sql', '--jsonl', stateQuery(rollback)))}
}
register() {
  ${print(askToRollBack())} "$@" ||
    refuse 'The rollback is not known to be safe. If you register the code yourself, run this script again for the calls.'
  errors=$(${print(registerAgain())} "$@" 2>&1 > /dev/null) ||
    refuse "$errors" "The registration failed. Start the code there, or name another address: sh $0 ADDRESS [FLAGS]"
}

state=$(read_state 2>&1) || refuse "$state" 'The services could not be read.'
case $state in
  *'{"state":"live"}'*) register "$address" "$@" ;;
  *"\${address%/}"'"}'*) ;;
  *) refuse 'Another release was registered after this script was written. Run verify again.' ;;
esac
say ${lines(`New calls now reach ${rollback.hasWorked ? 'the previous code' : 'the fix'}.`, ...notes)}`
}

/** Defines a function for each selection and each change. */
const callsPart = (rollback: Rollback, { print }: ScriptSetting): string => {
  const { failing, pinned, unpinned, hanging, waiting } = callsOfRollback(rollback)
  const listing = (name: string, ...queries: readonly (CallQuery | undefined)[]): string =>
    `${name}() {\n${queries.flatMap((query) => (query === undefined ? [] : `  ${print(listCalls(query))} || unread\n`)).join('')}}`
  const change = (name: string, how: Parameters<typeof changeEach>[0]): string =>
    `${name}() {\n  echo "$1" | ${print(changeEach(how))} > /dev/null 2>&1 || :\n}`
  const { from } = rollback
  return [
    listing('failing', pinned),
    listing('stuck', pinned, hanging),
    listing('unpinned', unpinned),
    listing('paused', { places: [{ deployment: from.id }], statuses: ['paused'] }),
    listing(
      'left',
      { ...failing, places: rollback.failing },
      hanging && { ...hanging, movable: false },
      waiting,
    ),
    '',
    "# Restate's CLI fails for a call that has just ended, and succeeds for a refused change. Only the next list shows the result.",
    change('move', { resumeOn: 'latest' }),
    change('pause', 'pause'),
    change('retry', 'resume'),
  ].join('\n')
}

/** The longest wait for the last calls of the release to become late, and the time for the repair after that. */
const [maxSettleSeconds, repairSeconds] = [60, 20]

const repairPart = ({ from, hanging, waiting }: Rollback, { print, version }: ScriptSetting): string => {
  const settleSeconds =
    Math.min(Math.max(hanging?.idleSeconds ?? 0, waiting?.idleSeconds ?? 0), maxSettleSeconds) + 2
  const hints = [
    ...(waiting === null ? [] : [noteOnWaits]),
    ...(hanging !== null && isBefore(version ?? '', '1.8.0') ? [noteOnPause] : []),
    ...(isBefore(version ?? '', '1.7.0') ? ['Restate 1.6 needs version 1.6 of its CLI.'] : []),
    `To see why: ${print(preflight('check'))}`,
  ]
  return `# A pause hides that a call was hanging, so this file keeps the IDs through an interruption.
saved=$0.${shellWord(from.id)}.ids
: >> "$saved"
held() {
  [ -s "$saved" ] || return 0
  all=$(paused) || exit 1
  echo "$all" | grep -Fxf "$saved" || :
}

settled=$(($(date +%s) + ${settleSeconds}))
ids=$(failing)
move "$ids"
ids=$(unpinned)
retry "$ids"

# A call in the middle of an attempt only moves after a pause. Before Restate 1.8, so does a call that waits for its retry.
rounds=0
while :; do
  now=$(date +%s)
  if [ "\${address%/}" != "$release" ]; then
    ids=$(stuck)
    [ -z "$ids" ] || echo "$ids" >> "$saved"
    pause "$ids"
    ids=$(held)
    move "$ids"
    retry "$ids"
  fi
  sleep 2
  ids=$(left && held)
  if [ -z "$ids" ] && [ "$now" -ge "$settled" ]; then break; fi
  rounds=$((rounds + 1))
  if [ "$rounds" -ge 3 ] && [ "$now" -ge $((settled + ${repairSeconds})) ]; then
    say 'These calls still fail or hang:' "$(echo "$ids" | sort -u)" \\
    ${lines(...hints)}
    [ -s "$saved" ] || rm -f "$saved"
    exit 1
  fi
done
rm -f "$saved"
say 'No open call still fails. Calls that have ended with an error are not repeated.'`
}
