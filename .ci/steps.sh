# What .ci/run and .ci/weekly share. Both source this file in the root of the repository.

# With CI=true, a test that lacks its engine or its program fails instead of being skipped.
export CI=true
export PREFLIGHT_DRIVER=${PREFLIGHT_DRIVER:-containers}

# The recordings are not part of the repository. Without them, the proof `traffic` judges its own series.
traces=${TRACES:-../shared/traces}
[ -d "$traces" ] || traces=

failed=0
summary=
logs=$(mktemp -d)
trap print_results EXIT

# Hosts often show only the end of a log, so it repeats the last lines of each failed step.
print_results() {
  [ -z "$(ls "$logs")" ] || (cd "$logs" && tail -v -n 60 -- *)
  rm -r "$logs"
  [ -z "$summary" ] || printf '\n%s%5d s  in total\n' "$summary" "$SECONDS"
}

# Sets `chosen` to the named steps, or to all of STEPS.
choose_steps() {
  if [ "$*" = --list ]; then
    printf '%s\n' "${STEPS[@]}"
    exit
  fi
  [ $# -gt 0 ] || set -- "${STEPS[@]}"
  for name; do
    [[ " ${STEPS[*]} " == *" $name "* ]] && continue
    echo "Unknown step \"$name\". Use one of: ${STEPS[*]}" >&2
    exit 64
  done
  chosen=("$@")
}

# The CPU time of the whole machine, because servers and containers are not children of a step.
cpu_seconds() {
  awk '/^cpu / { print int(($2 + $3 + $4 + $7 + $8) / 100) }' /proc/stat 2> /dev/null || echo 0
}

# Runs a command, and prints its times and result, now and again at the end.
step() {
  local began=$SECONDS code=0 result=passed line cpu title=$*
  local log=$logs/${title//\//_}
  cpu=$(cpu_seconds)
  (set -o pipefail && "$@" 2>&1 | tee "$log") || code=$?
  if [ "$code" -eq 0 ]; then rm -f "$log"; else result="FAILED with exit code $code"; fi
  printf -v line '%5d s  %5d s of CPU  %s: %s\n' "$((SECONDS - began))" "$(($(cpu_seconds) - cpu))" "$*" "$result"
  printf '%s' "$line"
  summary+=$line
  return "$code"
}

# These downloads come from different sources, so they run at the same time.
install_programs() {
  npm run binaries &
  local download=$! code=0
  { tools/docker-engine.sh && tools/programs.sh; } || code=$?
  wait "$download" && return "$code"
}
