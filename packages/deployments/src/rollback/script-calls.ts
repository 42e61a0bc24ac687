/** The parts of the rollback script that deal with open calls. `$all` is set if a person has chosen to move all calls. */
import { preflight } from '@restate-preflight/core'
import {
  type CallQuery,
  isBefore,
  noteOnChangedSteps,
  noteOnPause,
  type Rollback,
} from '@restate-preflight/core/helpers'
import {
  callsOfRollback,
  changeEach,
  type Move,
  moveOf,
  noteOnWaits,
  selectionArguments,
  shellWord,
} from '@restate-preflight/core/host'
import { lines, type ScriptSetting } from './script-text.ts'

/** Defines a function for each selection and each change. */
export const callsPart = (rollback: Rollback, { print }: ScriptSetting): string => {
  const { from, since } = rollback
  const { failing, pinned, unpinned, hanging, waiting } = callsOfRollback(rollback)
  const commandsFor = (queries: readonly (CallQuery | undefined)[]): readonly string[] => {
    const commands = queries.flatMap((query) =>
      query === undefined || query.places.length === 0
        ? []
        : `${print(preflight('calls', ...selectionArguments(query), '-q'))} "$@" || unread`,
    )
    return commands.length === 0 ? [':'] : [...new Set(commands)]
  }
  const listing = (name: string, ...queries: readonly (CallQuery | undefined)[]): string =>
    `${name}() {\n  ${commandsFor(queries).join('\n  ')}\n}`
  const movesOf = (scope: 'all' | 'without-steps'): readonly Move[] =>
    (scope === 'all' && hanging ? [pinned, hanging] : [pinned]).map((calls) => moveOf(calls, scope))
  const part = (name: string, key: keyof Move): string => {
    const [all, some] = (['all', 'without-steps'] as const).map((scope) =>
      commandsFor(movesOf(scope).map((move) => move[key])).join('\n    '),
    )
    return `${name}() {\n  if [ -n "$all" ]; then\n    ${all}\n  else\n    ${some}\n  fi\n}`
  }
  const change = (name: string, how: Parameters<typeof changeEach>[0]): string =>
    `${name}() {\n  echo "$1" | ${print(changeEach(how))} > /dev/null 2>&1 || :\n}`
  const anywhere = { ...failing, places: rollback.failing }
  const places = (hanging?.places ?? []).flatMap((place) => {
    const withoutPin = { ...place, deployment: null }
    // The list of a handler's waiting calls includes those that hang on the release.
    const isListed = waiting?.places.some(
      (one) => one.service === place.service && one.handler === place.handler,
    )
    return isListed === true ? [withoutPin] : [place, withoutPin]
  })
  return [
    part('to_pause', 'toPause'),
    part('to_move', 'toMove'),
    listing('stuck', pinned, hanging),
    listing('unpinned', unpinned),
    listing('paused', { places: [{ deployment: from.id }], statuses: ['paused'] }),
    listing(
      'left',
      { ...anywhere, after: since },
      hanging && { ...hanging, places, movable: false },
      waiting,
    ),
    listing('misfits', { ...anywhere, codes: ['RT0016'], withoutSteps: true }),
    listing('older', since === undefined ? undefined : { ...anywhere, asOf: since }),
    '',
    "# Restate's CLI fails for a call that has just ended, and succeeds for a refused change. Only the next list shows the result.",
    change('move', { resumeOn: 'latest' }),
    change('move_back', { resumeOn: from.id }),
    change('pause', 'pause'),
    change('retry', 'resume'),
  ].join('\n')
}

/** The longest wait for the last calls of the release to become late, and the time for the repair after that. */
const [maxSettleSeconds, repairSeconds] = [60, 20]

/** Moves calls until none is left or the time is up. Sets `rest` to the summary of those that are left. */
export const repairPart = ({ from, hanging, waiting }: Rollback): string => {
  const settleSeconds =
    Math.min(Math.max(hanging?.idleSeconds ?? 0, waiting?.idleSeconds ?? 0), maxSettleSeconds) + 2
  return `# A pause hides that a call was hanging, so this file keeps the IDs through an interruption.
saved=$0.${shellWord(from.id)}.ids
among_saved() { echo "$1" | grep -Fxf "$saved" || :; }
held() {
  [ -s "$saved" ] || return 0
  listed=$(paused --ids) || exit 1
  among_saved "$listed"
}

settled=$(($(date +%s) + ${settleSeconds}))
if [ "\${address%/}" = "$release" ]; then
  ids=$(to_pause --ids)
  retry "$ids"
fi
ids=$(unpinned --ids)
retry "$ids"

# A call can take a step until it is paused, so its journal is read again before the move. If it has, it resumes where it was.
rounds=0
empty=0
while :; do
  now=$(date +%s)
  if [ "\${address%/}" != "$release" ]; then
    ids=$(to_pause --ids)
    [ -z "$ids" ] || echo "$ids" >> "$saved"
    pause "$ids"
    ids=$(held)
    if [ -n "$ids" ]; then
      moving=$(to_move --ids)
      moving=$(among_saved "$moving")
      move "$moving"
      retry "$(printf '%s\\n' "$ids" "$moving" | sort -u)"
    fi
  fi
  sleep 2
  rest=$(left --summary)
  ids=$(held)
  rounds=$((rounds + 1))
  if [ -z "$rest$ids" ]; then
    # A list can miss calls while their status changes, so it must be empty twice.
    empty=$((empty + 1))
    if [ "$empty" -ge 2 ] && [ "$now" -ge "$settled" ]; then break; fi
  else
    empty=0
    if [ "$rounds" -ge 3 ] && [ "$now" -ge $((settled + ${repairSeconds})) ]; then break; fi
  fi
done`
}

/** Reports what the last read has shown, undoes the moves that did not fit, and exits. */
export const resultPart = (
  { services, hanging, waiting }: Rollback,
  { print, version }: ScriptSetting,
): string => {
  const confirm = `To confirm that the service works again: ${print(preflight('verify', ...services.slice(0, 1).map(({ name }) => name)))}`
  const hints = [
    ...(waiting === null ? [] : [noteOnWaits]),
    ...(hanging === null
      ? []
      : ['A call that hangs before its first step gets the latest code with its next attempt.']),
    ...(hanging !== null && isBefore(version ?? '', '1.8.0') ? [noteOnPause] : []),
    ...(isBefore(version ?? '', '1.7.0') ? ['Restate 1.6 needs version 1.6 of its CLI.'] : []),
    `For the next steps, also after a fix: ${print(preflight('check'))}`,
  ]
  return `before=$(older --summary)
[ -z "$before" ] || say 'These calls were already failing before the release:' "$before"
if [ -z "$rest$ids" ]; then
  rm -f "$saved"
  say ${lines('No call is still failing because of the release. Calls that have ended are not repeated.', confirm)}
  exit 0
fi
[ -z "$ids" ] || say 'Some calls that this script has paused have not resumed. Run it again.'
[ -z "$rest" ] || say 'These calls still fail or hang:' "$rest"
if [ -s "$saved" ]; then
  ids=$(misfits --ids)
  if ids=$(echo "$ids" | grep -Fxf "$saved"); then
    say 'Some moved calls fail with RT0016, because this code does not begin with the same reads of state. Sending them back to the release.'
    pause "$ids"
    sleep 2
    move_back "$ids"
    retry "$ids"
  fi
fi
ids=$(stuck --ids)
if [ -z "$all" ] && [ -n "$ids" ]; then
  if [ "\${address%/}" = "$release" ]; then
    say 'Calls that have taken a step were not resumed. Unless they are paused, Restate retries them on the code at this address.'
  else
    say 'Calls that hang or have taken a step stay on the release. Keep its endpoint running, and release a fix that keeps their steps.'
  fi
  say ${lines(noteOnChangedSteps)} \\
    "If no step has changed, and running steps may be repeated, run this command again with one more flag: sh $0 --move-all"
fi
say ${lines(...hints, confirm)}
exit 1`
}
