# shellcheck shell=bash
# The commands of test/plan.toml; sourced in the checkout's root. The runner sets KOI_TEST_SEED, and
# KOI_TEST_REPORTS to a folder for the step.
set -u -o pipefail
. tools/jdk.sh
. tools/jars.sh
use_jdk_25 || exit
# With a trap, an interrupted shell waits until its command has cleaned up.
trap 'exit 130' TERM

skip() { printf 'SKIPPED: %s\n0 passed, 0 failed, 1 skipped\n' "$1"; }

# needs PROGRAM COMMAND...
needs() {
  if command -v "$1" >/dev/null; then "${@:2}"; else skip "${*:2}: $1 is missing"; fi
}

# needs_pytest COMMAND...: test/run exits with 127 without pytest.
needs_pytest() {
  test/run --help >/dev/null
  if [ $? = 127 ]; then skip "the Python tests: pytest is missing"; else "$@"; fi
}

# on_debian_13 SERVER COMMAND...
on_debian_13() {
  if [ "$(id -u)" = 0 ]; then test/with-debian-13 "$@"; else skip "$1 of Debian 13: needs root"; fi
}

# as_new_user COMMAND: on a new machine. The tests that need root or a missing program are skipped there.
as_new_user() {
  local reason
  if reason=$(test/fresh-machine --check); then
    CI='' test/fresh-machine --user "$1"
  else
    skip "a new machine: $reason"
  fi
}

# for_each FUNCTION ARGUMENT...: each call counts as a test.
for_each() {
  local argument passed=0 failed=0
  for argument in "${@:2}"; do
    if "$1" "$argument"; then
      passed=$((passed + 1))
    else
      failed=$((failed + 1))
      echo "FAILED: $1 $argument"
    fi
  done
  echo "$passed passed, $failed failed, 0 skipped"
  [ $failed = 0 ]
}

# java_tests OPTION...: ./mvnw verify on what bin/build has compiled. Failed tests do not stop Maven, so that
# later modules are tested too; the summary fails instead.
java_tests() {
  maven verify -Pbuilt -Dmaven.test.failure.ignore "-Dtests.reports=$KOI_TEST_REPORTS" "$@" 2>&1 |
    python3 tools/surefire_summary.py "$KOI_TEST_REPORTS"
}

# seeded_tests SEED: all Java tests outside the module sim, whatever their tags.
seeded_tests() {
  java_tests -Dtests.skipSimulations '-Dtests.tags=any() | none()' -Dkoi.quick=false "-Dkoi.seed=$1"
}

# sim_tests TAGS: the tests of the module sim that match a JUnit tag expression, with all their seeds.
sim_tests() { java_tests -Dtests.skipUnits "-Dtests.tags=$1" -Dkoi.quick=false; }

# named_tests MODULES PATTERNS: whatever their tags. Maven would fail for the modules that these depend on,
# which have no such test; the summary fails if none has.
named_tests() {
  java_tests -pl "$1" -am "-Dtest=$2" -Dsurefire.failIfNoSpecifiedTests=false '-Dtests.tags=any() | none()'
}

scenario() {
  local command=(bin/sim --first "$KOI_TEST_SEED" --seeds "$seeds" --minutes 5)
  [[ $1 = --* ]] || command+=(--scenario)
  echo "${command[*]} $1"
  "${command[@]}" "$1"
}

# simulate SEEDS SCENARIO...
simulate() {
  local seeds=$1
  for_each scenario "${@:2}"
}

# fuzz FILE#METHOD: looks for new inputs for a minute. Jazzer fuzzes only one method in a JVM.
fuzz() {
  JAZZER_FUZZ=1 named_tests "${1%%/src/*}" "$(basename "${1%#*}" .java)#${1#*#}"
}

fuzzing() {
  local methods
  mapfile -t methods < <(modules | sed 's|$|/src|' | xargs grep -r -A1 '@FuzzTest' |
    sed -nE 's/(.*\.java)- *void ([A-Za-z0-9]+).*/\1#\2/p' | sort)
  for_each fuzz "${methods[@]}"
}

# pit PACKAGES PERCENT [OPTION...]: the tests notice at least so many of all small changes to this code.
pit() {
  maven -Pmutants test-compile org.pitest:pitest-maven:mutationCoverage -pl core -am \
    "-Dmutants=dev.koi.core.$1" "-Dkilled=$2" "${@:3}"
}

# The demo as a test: it reaches its end without a problem, and leaves neither a file nor a process.
demo() {
  local output left status
  folder=$(mktemp -d "${TMPDIR:-/tmp}/koi-test-XXXXXX")
  trap 'rm -rf "$folder"' EXIT
  chmod 755 "$folder" # PostgreSQL's scripts run as its user
  output=$(TMPDIR=$folder KOI_PRIORITY=normal timeout --foreground 300 bin/demo "$@" 2>&1)
  status=$?
  echo "$output"
  left=$(find "$folder" -mindepth 1 | head -5)
  # The pattern through a pipe: as an argument, grep would find itself.
  # shellcheck disable=SC2062 # these are files
  left+=$(echo "$folder" | grep -lsF -f - /proc/[0-9]*/cmdline /proc/[0-9]*/environ)
  [ -z "$left" ] || { echo "bin/demo left behind: $left"; return 1; }
  ! grep -qxE 'PROBLEMS|NOTICES' <<<"$output" || { echo "bin/demo showed problems"; return 1; }
  return $status
}
