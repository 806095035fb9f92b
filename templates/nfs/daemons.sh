# shellcheck shell=bash disable=SC2034
# The server's processes. Each leads a process group, and is recorded with the start time that tells a
# reused pid.

# start_daemon NAME COMMAND...: sets daemon_pid.
start_daemon() {
  local name=$1
  shift
  set -m
  "$@" </dev/null >"$RUN/$name.log" 2>&1 &
  daemon_pid=$!
  set +m
  disown
  ! read_process "$daemon_pid" || echo "$daemon_pid $process_start" >"$RUN/$name.process"
}

# daemon_runs NAME: sets daemon_pid.
daemon_runs() {
  local started process_name process_group process_start
  { read -r daemon_pid started <"$RUN/$1.process"; } 2>/dev/null &&
    read_process "$daemon_pid" && [[ $process_start == "$started" ]]
}

# is_suspended PID
is_suspended() {
  [[ $(<"/proc/$1/stat") == *") T "* ]]
}

# daemon_has_open NAME FILE
daemon_has_open() {
  local descriptor
  daemon_runs "$1" || return 1
  for descriptor in "/proc/$daemon_pid/fd/"*; do
    [[ $descriptor -ef $2 ]] && return 0
  done
  return 1
}

# await_daemon NAME CONDITION...
await_daemon() {
  local name=$1
  shift
  until "$@"; do
    daemon_runs "$name" ||
      fail "$name ended at its start; see also: journalctl -t $name. $(tail -n 3 "$RUN/$name.log")"
    sleep 0.02
  done
}

# Returns when they have closed their files. They keep nothing in memory that a SIGTERM would save.
kill_daemons() {
  local name
  for name; do
    ! daemon_runs "$name" || kill -KILL -- "-$daemon_pid" 2>/dev/null
  done
  for name; do
    while daemon_runs "$name"; do
      sleep 0.005
    done
  done
}
