#!/bin/sh
# Nagios plugin: check_restate.sh ADDRESS [FLAG…]. Translates the status line to the exit codes of Nagios.
address=$1
shift
errors=$(mktemp) || exit 3
trap 'rm -f "$errors"' EXIT
# Nagios ends a plugin after 60 seconds.
output=$(restate-preflight check --address="$address" --timeout=50s --settle=20s --output=nagios "$@" 2> "$errors")
code=$?
# Nagios reads the status from the first line, so warnings follow it.
printf '%s\n' "${output:-RESTATE UNKNOWN - the check could not run}"
tr '|' '/' < "$errors"
case $output in
"RESTATE OK"*) [ "$code" -eq 0 ] && exit 0 ;;
"RESTATE WARNING"*) exit 1 ;;
"RESTATE CRITICAL"*) exit 2 ;;
esac
exit 3
