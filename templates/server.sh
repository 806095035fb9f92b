# shellcheck shell=bash
# A server that runs in the background as a process group, and answers HTTP.
# Its leader is recorded in $STATE_FOLDER/process, with the start time that tells a reused pid.

# read_process PID: sets process_name, process_group and process_start. Fails if it has ended.
read_process() {
  local line fields
  { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -r -a fields <<<"${line##*) }"
  process_name=${line#*(}
  process_name=${process_name%)*}
  process_group=${fields[2]}
  process_start=${fields[19]}
  [[ ${fields[0]} != Z ]]
}

record_server() {
  read_process "$1" && echo "$1 $process_start $process_name" >"$STATE_FOLDER/process"
}

# Sets server_pid, server_start and server_name. Fails if the server was not started.
read_record() {
  [[ -s $STATE_FOLDER/process ]] && read -r server_pid server_start server_name <"$STATE_FOLDER/process"
}

server_runs() {
  read_record && read_process "$server_pid" && [[ $process_start == "$server_start" ]]
}

# Whether a process of the server is left. Workers can outlive a leader that was killed.
server_remains() {
  local path
  server_runs && return 0
  read_record || return 1
  read_process "$server_pid" && return 1
  kill -0 -- "-$server_pid" 2>/dev/null || return 1
  for path in /proc/[0-9]*; do
    if read_process "${path#/proc/}" && [[ $process_group == "$server_pid" ]]; then
      [[ $process_name == "$server_name" ]] && return 0
    fi
  done
  return 1
}

stop_server() {
  local signal end
  for signal in TERM KILL; do
    server_remains || break
    kill "-$signal" -- "-$server_pid" "$server_pid" 2>/dev/null
    kill -CONT -- "-$server_pid" "$server_pid" 2>/dev/null # a stopped process handles no SIGTERM
    end=$((SECONDS + 5))
    while server_remains && ((SECONDS < end)); do
      sleep 0.02
    done
  done
  server_remains && fail "Cannot stop $server_name: process group $server_pid survives SIGKILL."
  rm -f "$STATE_FOLDER/process"
}

# Prints the process ids of the server's children, one on each line.
server_workers() {
  local path line fields
  for path in /proc/[0-9]*; do
    { read -r line <"$path/stat"; } 2>/dev/null || continue
    read -r -a fields <<<"${line##*) }"
    [[ ${fields[1]} == "$server_pid" ]] && echo "${path#/proc/}"
  done
}

# reload_server SIGNAL: fails unless a new worker appears. A server that rejects its new configuration goes
# on with the old one, and only logs that. Sets old_workers.
reload_server() {
  local end=$((SECONDS + 6))
  server_runs || fail "The server is not running."
  old_workers=$(server_workers)
  kill "-$1" "$server_pid" || exit 1
  until server_workers | grep -qvxF "$old_workers"; do
    ((SECONDS < end)) || return 1
    sleep 0.05
  done
}

# http_status HOST PORT PATH: prints the status code of the answer.
http_status() (
  { exec 3<>"/dev/tcp/$1/$2"; } 2>/dev/null || exit 1
  printf 'HEAD %s HTTP/1.0\r\nUser-Agent: koi-status\r\n\r\n' "$3" >&3
  read -r -t 3 protocol code _ <&3 2>/dev/null && [[ $protocol == HTTP/* ]] && echo "$code"
)

# probe_port PORT [stays]: ends a probe with the cause, unless that port of its address accepts a connection.
# With `stays`, the connection must also bring data or stay open for a moment.
probe_port() {
  local output
  # shellcheck disable=SC2016 # the inner shell expands them
  output=$(LC_ALL=C timeout "$((KOI_TIMEOUT_MS * 9 / 10))e-3" bash -c 'exec 3<>"/dev/tcp/$0/$1" || exit
    [[ -z $2 ]] || read -r -d "" -n 1 -t 0.1 -u 3 || (($? > 128)) ||
      ! echo "it closes the connection at once, as a forwarder does if nothing listens behind it"' \
    "$KOI_PROBE_ADDRESS" "$1" "${2:-}" 2>&1) && return 0
  output=${output##*: }
  fail "port $1 of $KOI_PROBE_ADDRESS: ${output:-no answer; a firewall drops it, or nobody has the address}"
}

# What a server passes requests to may run on the master only, so only there is its absence a problem.
on_master() {
  [[ -n ${KOI_MASTER:-} && $KOI_MASTER == "${KOI_NODE:-}" ]]
}

# Ends a status script unless the server runs: 92 if it was stopped, else a failure.
require_server() {
  server_runs && name_server "$server_pid" && return 0
  [[ -e $STATE_FOLDER/process ]] || exit 92
  fail "$1 has exited unexpectedly; see its error log."
}

# unprobed CAUSE: ends a probe that has nothing to connect to. That is no fault of the service.
unprobed() {
  echo "KOI_UNPROBED $*"
  exit 0
}

# has_full_worker CONNECTIONS: whether a worker has that many open files, or all that it may have. A server
# with a stopped worker hangs, however many it has.
has_full_worker() {
  local pid files most full=false
  for pid in $(server_workers); do
    ! grep -qs '^State:.[Tt]' "/proc/$pid/status" || return 1
    files=("/proc/$pid/fd/"*)
    most=$(awk '/^Max open files/ { print $4 + 0 }' "/proc/$pid/limits" 2>/dev/null)
    ((${#files[@]} < $1 && (most == 0 || ${#files[@]} < most))) || full=true
  done
  $full
}

# bound_log FILE: keeps what a server prints from filling the memory. The server goes on writing to the file.
bound_log() {
  [[ -s $1 && ! $1.checked -nt $1 ]] || return 0
  : >"$1.checked"
  (($(stat -c '%b * %B' -- "$1") <= 10 << 20)) || { tail -c 10M -- "$1" >"$1.1"; : >"$1"; }
}
