# What .ci/run and .ci/weekly share. Both source this file in the root of the repository.

# With CI=true, a test that lacks its engine or its program fails instead of being skipped.
export CI=true
export PREFLIGHT_DRIVER=${PREFLIGHT_DRIVER:-containers}

# The recordings are not part of the repository. Without them, the proof `traffic` judges its own series.
traces=${TRACES:-../shared/traces}
[ -d "$traces" ] || traces=

summary=
trap '[ -z "$summary" ] || printf "\n%s%5d s  in total\n" "$summary" "$SECONDS"' EXIT

# Runs a command, and prints its time and result, now and again at the end.
step() {
  local began=$SECONDS code=0 result=passed line
  "$@" || code=$?
  [ "$code" -eq 0 ] || result="FAILED with exit code $code"
  printf -v line '%5d s  %s: %s\n' "$((SECONDS - began))" "$*" "$result"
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
