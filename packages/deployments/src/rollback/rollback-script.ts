/** A rollback as a POSIX shell script. Texts from the cluster appear only as quoted words, and never in comments. */
import { preflight } from '@restate-preflight/core'
import { registerAgain, restate, type Rollback, stepsToGoBack } from '@restate-preflight/core/helpers'
import {
  addressQuery,
  askToRollBack,
  isMasked,
  noteOnPreviousCode,
  shellWord,
  sqlText,
  stepsToFindAddress,
} from '@restate-preflight/core/host'
import { callsPart, repairPart, resultPart } from './script-calls.ts'
import { lines, type ScriptSetting } from './script-text.ts'

/** The script for a run without a rollback. */
export const idleScript = `#!/bin/sh
# Written by restate-preflight verify.
echo 'Nothing was rolled back: the last run of verify has no rollback.'
`

/** The script that registers the previous code, moves the calls without steps there, and reports the others. */
export const rollbackScript = (rollback: Rollback, setting: ScriptSetting): string => {
  const parts =
    rollback.way === 'operator'
      ? [operatorPart(rollback, setting)]
      : [
          ...(setting.binFolder === undefined ? [] : [`PATH=$PATH:${shellWord(setting.binFolder)}`]),
          argumentsPart(rollback, setting),
          registerPart(rollback, setting),
          callsPart(rollback, setting),
          repairPart(rollback),
          resultPart(rollback, setting),
        ]
  return `${[head, ...parts].join('\n\n')}\n`
}

const head = String.raw`#!/bin/sh
# Undoes one release. Written by restate-preflight verify. After an interruption, run it again.
#
#   sh FILE [ADDRESS] [--move-all] [flags of restate deployments register]
#
# Exit code 0: no failing call was found. 1: some calls are left, or the result could not be read. 2: this run changed nothing.
# shellcheck disable=SC2016
set -eu

say() { printf '%s\n' "$@" >&2; }
refuse() { say "$@" 'Nothing was changed.'; trap - EXIT; exit 2; }
unread() { say 'The calls could not be read. Run this script again.'; exit 1; }
# Shells and programs also exit with 2.
trap '[ $? -eq 0 ] || exit 1' EXIT`

const stillLive = 'Nothing was rolled back, because verify could not read the calls. The release is live.'

const operatorPart = (rollback: Rollback, { print, isUnread = false }: ScriptSetting): string => {
  const advice = [
    ...adviceOf(rollback),
    `Then move the failing calls with the steps of: ${print(preflight('check', '-v'))}`,
  ]
  return isUnread ? `say ${lines(stillLive, ...advice)}` : `refuse ${lines(...advice)}`
}

/** The script finds a masked address by itself. */
const adviceOf = (rollback: Rollback): readonly string[] => {
  const [lookup] = stepsToFindAddress(rollback.from)
  return stepsToGoBack(rollback)
    .filter(({ text }) => text !== lookup?.text)
    .map(({ text }) => text.replace(/:$/, '.'))
}

/** The ID of a deployment stands for its masked address, until `lookupPart` has read that. */
export const nameAddress = ({ id, address }: Rollback['from']): string => (isMasked(address) ? id : address)

const withoutSlash = (address: string): string => shellWord(address.replace(/\/$/, ''))

/** Replaces the IDs in `release`, `previous` and `address`. The address of a removed deployment is empty. */
const lookupPart = ({ from, to }: Rollback, { print }: ScriptSetting): string => {
  let part = ''
  for (const [variable, deployment] of [
    ['release', from],
    ['previous', to],
  ] as const) {
    if (deployment === null || !isMasked(deployment.address)) continue
    part += String.raw`

# This address may contain a secret, so it is read from Restate.
row=$(${print(addressQuery(deployment.id))} 2>&1) || refuse "$row" 'The deployments could not be read.'
${variable}=$(printf '%s\n' "$row" | sed -n 's/.*{"endpoint":"\(.*\)"}.*/\1/p')
if [ "$address" = ${shellWord(deployment.id)} ]; then
  [ -n "$${variable}" ] || refuse "$address was removed. Run its code, and name the address: sh $0 ADDRESS [FLAGS]"
  address=$${variable}
fi
${variable}=$${`{${variable}%/}`}`
  }
  return part
}

/** Sets `address` and `only`, and leaves the flags in the arguments. */
const argumentsPart = (rollback: Rollback, setting: ScriptSetting): string => {
  const { from, to, way } = rollback
  const { isUnread = false } = setting
  const withoutAddress = isUnread
    ? ` say ${lines(stillLive)} "To go back anyway: sh $0 ADDRESS [FLAGS]"${to === null ? '' : ' "The previous address is $address"'}; exit 0`
    : ''
  const taking = `release=${withoutSlash(nameAddress(from))}
address=${shellWord(to === null ? '' : nameAddress(to))}
all=
for word do
  shift
  case $word in --move-all) all=yes ;; -y | --yes | --force) ;; *) set -- "$@" "$word" ;; esac
done
case \${1:--} in -*)${withoutAddress} ;; *) address=$1; shift ;; esac${lookupPart(rollback, setting)}`
  if (to === null)
    return `${taking}
if [ -z "$address" ]${way === 'new-address' ? ' || [ "${address%/}" = "$release" ]' : ''}; then
  refuse ${lines(...adviceOf(rollback))} \\
    "Once that code runs, this script registers it: sh $0 ADDRESS [FLAGS]"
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
if [ "\${address%/}" = ${isMasked(to.address) ? '"$previous"' : withoutSlash(to.address)} ]; then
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

const registerPart = (rollback: Rollback, { print }: ScriptSetting): string => {
  const notes = [...noteOnPreviousCode(rollback), ...(rollback.to === null ? [] : rollback.notes)]
  return `read_state() {
  ${print(restate('-y', 'sql', '--jsonl', stateQuery(rollback)))}
}
ask() {
  ${print(askToRollBack())} "$@"
}
register() {
  # Exit code 3 can be a single lost connection.
  ask "$@" || { [ $? -eq 3 ] && ask "$@"; } ||
    refuse 'The rollback is not known to be safe. If you register the code yourself, run this script again for the calls.'
  errors=$(${print(registerAgain())} "$@" 2>&1 > /dev/null) && return
  # The error repeats the address, which may contain a secret.
  errors=$(printf '%s\\n' "$errors" | sed -e 's#://[^/ ]*@#://#g' -e '/docs.restate.dev/!s#\\(://[^/ ]*/\\)[^ ]\\{1,\\}#\\1***#g')
  case $(read_state 2>&1) in
    *'{"state":"live"}'*)
      refuse "$errors" "The registration failed. Start the code there, or name another address: sh $0 ADDRESS [FLAGS]" ;;
    *"\${address%/}"'"}'*) ;;
    *) say "$errors" 'It is not known whether the registration took effect. Run this script again.'; exit 1 ;;
  esac
}

state=$(read_state 2>&1) || state=$(read_state 2>&1) || refuse "$state" 'The services could not be read.'
command -v restate-preflight > /dev/null ||
  refuse "restate-preflight is not on the PATH. Add it, or use your package manager, for example: yarn exec sh $0"
case $state in
  *'{"state":"live"}'*) register "$address" "$@" ;;
  *"\${address%/}"'"}'*) ;;
  *) refuse 'Another release was registered after this script was written. Run verify again.' ;;
esac
say ${lines(`New calls now go to the address of ${rollback.hasWorked ? 'the previous code' : 'the fix'}.`, ...notes)}`
}
