# shellcheck shell=bash disable=SC2034,SC2119,SC2120,SC2154 # shared with `service`
# The server process: its configuration, how to ask it, and how to end it.
# The working directory is the data folder, which keeps the socket's path short.

# Nothing listens on port 0. A replica of it accepts no writes, takes no data and keeps its offset.
readonly DETACH='REPLICAOF 127.0.0.1 0'

# An argument of the server, by which it is found even if its data folder was removed.
readonly MARKER="koi:$KOI_NODE:$REDIS_DATA"

declare -A info
ask_timeout=10

# ask COMMAND...: sends the commands over one connection. Passwords never stand in a command line.
ask() {
  printf '%s\n' "$@" | REDISCLI_AUTH=$admin_password \
    timeout --foreground "$ask_timeout" "$REDIS_CLI" -s koi.sock --user koi 2>&1
}

# ask_master COMMAND...: the same for the node in KOI_MASTER_ADDRESS.
ask_master() {
  printf '%s\n' "$@" | REDISCLI_AUTH=$admin_password \
    timeout --foreground 2 "$REDIS_CLI" -h "$KOI_MASTER_ADDRESS" -p "$REDIS_PORT" --user koi 2>&1
}

# read_info [COMMAND...]: runs the commands, then fills `info`. `answer` holds the whole output.
read_info() {
  local key value
  info=()
  answer=$(ask "$@" 'INFO server persistence replication')
  while IFS=: read -r key value; do
    [[ $key =~ ^[a-z_0-9]+$ ]] && info[$key]=${value%$'\r'}
  done <<<"$answer"
  [[ -n ${info[role]-} ]]
}

# Why the last read_info failed.
no_answer() {
  local line=${answer%%$'\n'*}
  echo "The server does not answer: ${line:-no reply within $ask_timeout s}. See $REDIS_DATA/server.log."
}

# Whether the files hold all that the memory holds. After a full resynchronisation they do not, until the
# rewrite has ended; the server writes to a temporary file meanwhile.
is_durable() {
  [[ ${info[loading]} == 0 && ${info[aof_enabled]} == 1 && ${info[aof_rewrite_scheduled]} == 0 ]] &&
    [[ ${info[aof_rewrite_in_progress]} == 0 || ! -e appendonlydir/temp-appendonly.aof.incr ]]
}

# The server and its children.
server_pids() {
  # shellcheck disable=SC2062 # the pattern comes from standard input, so that grep does not find itself
  grep -lszxF --file=- -- /proc/[0-9]*/cmdline <<<"$MARKER" | cut -d / -f 3
}

server_runs() {
  [[ -n $(server_pids) ]]
}

# Safe at any moment, because every write is on disk before it is answered.
kill_server() {
  local pids pid end=$((SECONDS + 10))
  mapfile -t pids < <(server_pids)
  ((${#pids[@]} > 0)) || return 0
  kill -KILL "${pids[@]}" 2>/dev/null
  for pid in "${pids[@]}"; do
    while grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$pid/status"; do
      ((SECONDS < end)) || fail "The server (pid $pid) survives SIGKILL."
      sleep 0.02
    done
  done
}

check_bind() {
  [[ $REDIS_BIND =~ ^[0-9A-Za-z:.*\ -]+$ ]] ||
    fail "bind: expected addresses with spaces between them, found '$REDIS_BIND'"
}

sha256() {
  printf '%s' "$1" | sha256sum | cut -d ' ' -f 1
}

write_config() {
  check_bind
  [[ $REDIS_PORT =~ ^[0-9]+$ ]] || fail "REDIS_PORT: expected a number, found '$REDIS_PORT'"
  ln -sfn "${REDIS_CONFIG:-/dev/null}" koi-extra.conf || exit 1
  cat >koi.conf <<END || exit 1
# Written at every start. Your own settings belong in the file that REDIS_CONFIG names in service.conf.
repl-backlog-size 64mb
repl-diskless-sync-delay 0
repl-ping-replica-period 3
repl-timeout 15
save ""
include koi-extra.conf
port $REDIS_PORT
bind $REDIS_BIND
unixsocket koi.sock
unixsocketperm 600
daemonize no
supervised no
pidfile ""
set-proc-title no
cluster-enabled no
appendonly yes
appendfsync always
no-appendfsync-on-rewrite no
appenddirname appendonlydir
appendfilename appendonly.aof
dbfilename koi-sync.rdb
repl-diskless-load disabled
repl-backlog-ttl 0
replica-read-only yes
replica-serve-stale-data no
replica-ignore-maxmemory yes
replica-ignore-disk-write-errors no
replicaof 127.0.0.1 0
masterauth $replication_password
user koi on #$(sha256 "$admin_password") ~* &* +@all
user default on #$(sha256 "$(<"$service_folder/secrets/client")") ~* &* +@all -@admin
END
}

# A detached server logs its failed connection every second.
rotate_log() {
  find server.log -size +10M -exec mv -f {} server.log.1 \; 2>/dev/null
}

launch_server() {
  local pid
  write_config
  rotate_log
  # Paths are arguments, so that they need no quoting.
  setsid "$REDIS_SERVER" ./koi.conf --dir "$REDIS_DATA" --logfile "$REDIS_DATA/server.log" \
    --syslog-ident "$MARKER" </dev/null >>server.log 2>&1 &
  pid=$!
  until read_info && [[ ${info[loading]} == 0 ]]; do
    if ! kill -0 "$pid" 2>/dev/null; then
      tail -n 5 server.log >&2
      refuse_taken_port "$REDIS_PORT"
      fail "The server exited while it started. See $REDIS_DATA/server.log."
    fi
    sleep 0.05
  done
}
