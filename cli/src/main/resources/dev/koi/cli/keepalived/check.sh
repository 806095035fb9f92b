#!/bin/sh
# The actions status and validate for the check in commands.sh. Written by `koi import keepalived`.
# It exits only with 0 or 1, because 90 to 93 have other meanings in koi than in keepalived.
# shellcheck disable=SC2329 # commands.sh calls the functions.

# This script's path has the names of the group and the service, in which `pgrep -f NAME` would find a match.
if [ "${0%/*}" != . ]; then
  cd "${0%/*}" && exec "./${0##*/}"
  exit 1
fi

action=${0##*/}
# shellcheck source=/dev/null
. ./common.sh

fail() {
  printf '%s\n' "$1"
  exit 1
}

# expect_success USER GROUP COMMAND...
expect_success() {
  if [ "$action" = validate ]; then
    require "$@"
  else
    (run_as "$@") >/dev/null 2>&1 || fail "$3 exited with $?"
  fi
}

# expect_failure SECONDS USER GROUP COMMAND...: a command that takes longer has failed too.
expect_failure() {
  if [ "$action" = validate ]; then
    require "$2" "$3" "$4"
    return
  fi
  seconds=$1 as_user=$2 as_group=$3
  shift 3
  if (run_as "$as_user" "$as_group" timeout -k 1 "$seconds" "$@") >/dev/null 2>&1; then
    fail "$1 succeeded, and the check is reversed"
  fi
}

# expect_processes inside|outside MIN MAX PGREP_OPTION PATTERN
expect_processes() {
  command -v pgrep >/dev/null || fail "pgrep is missing: install procps"
  [ "$action" = status ] || return 0
  count=$(pgrep -c "$4" -- "$5")
  found=outside
  if [ "${count:-0}" -ge "$2" ] && [ "${count:-0}" -le "$3" ]; then
    found=inside
  fi
  [ "$found" = "$1" ] || fail "${count:-0} processes match"
}

# expect_number FILE FACTOR OPERATOR LIMIT: compares the file's number times FACTOR, as test(1) does.
expect_number() {
  [ "$action" = status ] || return 0
  # As in keepalived, the number is in the notation of C, and it is 0 without a file or a number.
  number=$(head -c 127 -- "$1" 2>/dev/null | tr '\n' ' ' |
    sed -nE 's/^[[:space:]]*([-+]?(0[xX][0-9a-fA-F]{1,8}|0[0-7]{0,11}|[1-9][0-9]{0,9})).*/\1/p')
  test "$((${number:-0} * $2))" "$3" "$4" || fail "$1 holds ${number:-0}"
}

# shellcheck source=/dev/null
. ./commands.sh
exit 0
