# shellcheck shell=sh disable=SC2034,SC2154
# Finds, starts, stops and queries the local server. pg_ctl is not used: it polls every 100 ms.

RECOVERY_TARGETS='recovery_target recovery_target_lsn recovery_target_name recovery_target_time
  recovery_target_xid'

# Only live processes have a working directory, so this is false for a zombie and for a reused pid.
is_server_process() {
  [ "/proc/$1/cwd" -ef "$PGDATA" ] && { read -r program <"/proc/$1/comm"; } 2>/dev/null &&
    { [ "$program" = postgres ] || [ "$program" = postmaster ]; }
}

# Whether the server runs. Sets `pid`, `server_port`, `server_socket` and `phase`: starting, ready, stopping.
is_running() {
  pid='' phase=''
  {
    {
      read -r pid && read -r _ && read -r _ && read -r server_port && read -r server_socket &&
        read -r _ && read -r _ && read -r phase
    } <"$PGDATA/postmaster.pid"
  } 2>/dev/null || phase=starting
  case ${server_socket:-} in '' | /* | @*) ;; *) server_socket=$PGDATA/$server_socket ;; esac
  [ -n "$pid" ] && is_server_process "$pid"
}

is_ready() {
  is_running && [ "$phase" = ready ]
}

# Whether the server was started with the template's settings, and not by systemd or by hand.
is_managed() {
  { read -r line <"$PGDATA/postmaster.opts"; } 2>/dev/null || return 1
  [ "${line#*"config_file=$STATE/postgresql.conf"}" != "$line" ]
}

# `pg_ctl restart` keeps the settings, but the server is then beyond the reach of koi's guards.
is_started_by_koi() {
  is_managed && { read -r launched <"$STATE/pid"; } 2>/dev/null && [ "$launched" = "$pid" ]
}

# Sets `processes` to all of the server's, including backends that outlived their postmaster.
find_processes() {
  processes=
  for process in /proc/[0-9]*; do
    if is_server_process "${process#/proc/}"; then processes="$processes ${process#/proc/}"; fi
  done
  [ -n "$processes" ]
}

# find_server_process KIND: sets `process` and `title` to the pid and the title of startup or walreceiver.
find_server_process() {
  find_processes || return 1
  for process in $processes; do
    title=
    { read -r title <"/proc/$process/cmdline"; } 2>/dev/null || : # it has no newline, or has ended
    case "$title " in postgres:*" $1 "*) ;; *) continue ;; esac
    # The title of a client's session has its user and database there, and later its address or [local].
    case $title in *'[local]'* | *'('[0-9]*')'*) ;; *) return 0 ;; esac
  done
  return 1
}

# Patroni keeps a session open, also while it is paused.
PATRONI_RUNS="EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'client backend'
  AND application_name IN ('Patroni', 'Patroni heartbeat'))"

# sql SECONDS [OPTION...]: as run_psql, on the server that is_running found.
sql() {
  sql_seconds=$1
  shift
  quote "${server_socket:-localhost}"
  run_psql "$sql_seconds" "host=$quoted port=$server_port" "$@"
}

# The postmaster handles the signal before it accepts another connection.
reload() {
  kill -HUP "$pid"
}

# fail_with_log MESSAGE: koi shows only the last line, so that one has the server's last error.
fail_with_log() {
  find_log
  tail -n 30 "$LOG" | grep -E 'FATAL|PANIC|ERROR|DETAIL|HINT' | tail -n 4 >&2
  cause=$(tail -n 30 "$LOG" | awk '
    /LOG:  starting PostgreSQL/ { cause = "" }
    !/the database system is|due to administrator/ && sub(/.*(FATAL|PANIC|ERROR):  /, "") { cause = $0 }
    END { print cause }')
  fail "$1${cause:+ Its last error: $cause.} See $LOG."
}

# launch [OPTION...]: returns when the server accepts connections or has been recovering for 10 s; false if
# it ended. The settings on the command line cannot be overridden. With the user's restore_command a
# standby could take more WAL after it has given its final position. A restore leaves its recovery target
# behind, which only a primary ignores.
launch() {
  if [ -n "${SOCKET_DIR:-}" ]; then set -- "$@" -c "unix_socket_directories=\"$SOCKET_DIR\""; fi
  if [ "$REHEARSAL" = true ]; then set -- "$@" -c archive_mode=off -c max_logical_replication_workers=0; fi
  for target in $RECOVERY_TARGETS; do set -- "$@" -c "$target="; done
  read -r version <"$PGDATA/PG_VERSION"
  if [ "$version" = 15 ]; then set -- "$@" -c promote_trigger_file=; fi
  env -u PGOPTIONS -u LC_ALL setsid "$POSTGRES" -D "$PGDATA" -c "config_file=$STATE/postgresql.conf" \
    -c "data_directory=$PGDATA" -c "port=$PGPORT" -c "listen_addresses=$LISTEN" -c hot_standby=on \
    -c wal_log_hints=on -c full_page_writes=on -c restart_after_crash=off -c recovery_min_apply_delay=0 \
    -c "restore_command=${restore_command:-}" -c recovery_target_timeline=latest "$@" \
    </dev/null >>"$SERVER_OUTPUT" 2>&1 &
  launched=$!
  echo "$launched" >"$STATE/pid"
  read_clock
  launch_end=$((now + 10000))
  while [ -e "/proc/$launched/cwd" ]; do
    if is_running && [ "$pid" = "$launched" ]; then
      read_clock
      if [ "$phase" = ready ] || [ "$phase" = standby ] || [ "$now" -ge "$launch_end" ]; then return 0; fi
    fi
    sleep 0.01
  done
  return 1
}

# PostgreSQL takes a zombie or a reused pid for a running server. Call this only when no process is left.
remove_stale_locks() {
  if is_running || [ -z "$pid" ] || [ ! -d "/proc/$pid" ]; then return 0; fi
  socket_lock=${server_socket:-}/.s.PGSQL.${server_port:-}.lock
  if [ -f "$socket_lock" ] && read -r owner <"$socket_lock" && [ "$owner" = "$pid" ]; then
    rm -f "$socket_lock"
  fi
  rm -f "$PGDATA/postmaster.pid"
}

# As koi's standby, the server would replay past the point that somebody wants to restore, or could be
# promoted without the WAL in the archive. A backup of koi's primary has standby.signal too.
refuse_pending_restore() {
  [ -e "$PGDATA/recovery.signal" ] || return 0
  write_main_settings
  [ -f "$STATE/role.conf" ] || : >"$STATE/role.conf"
  for target in $RECOVERY_TARGETS restore_command; do
    read_setting "$target"
    [ -n "$configured" ] || continue
    goal="to a point in time ($target)"
    [ "$target" != restore_command ] || goal='from the WAL archive'
    fail "$PGDATA is being restored $goal, and is left as it is." \
      "Finish the recovery by hand, with koinode stopped and without standby.signal;" \
      "or, if another node is master, remove recovery.signal to make it a standby."
  done
}

# start_standby [PRIMARY_CONNINFO SLOT]: the only way in which the template starts a server.
start_standby() {
  stop_server immediate 5000
  release_reserve
  refuse_pending_restore
  remove_stale_locks
  read_control
  note_foreign_primary
  write_main_settings
  write_drop_in
  write_role_settings "$NO_STANDBY" "$@"
  write_access_rules
  if is_independent; then
    : >"$PGDATA/koi_independent"
    sync "$PGDATA"
  fi
  : >"$PGDATA/standby.signal"
  rm -f "$PGDATA/promote" "$PGDATA/recovery.signal" "$STATE/asynchronous" "$STATE"/*.since \
    "$STATE/sync.before" "$STATE/pinned" "$STATE/facts" "$STATE/lower_limits.due"
  if [ -z "${restore_command:-}" ]; then
    rm -f "$FETCHING"
    is_incomplete || remove_unused_timelines
  fi
  # A standby refuses to run with lower limits than the primary that wrote its WAL.
  for attempt in 1 2; do
    set --
    for limit in $control_limits; do
      if [ "$attempt" = 1 ]; then break; fi
      read_setting "${limit%=*}"
      if [ "$configured" -lt "${limit#*=}" ]; then
        echo "Starting with $limit instead of $configured: a standby needs at least the primary's value"
        set -- "$@" -c "$limit"
        is_attached || : >"$STATE/lower_limits.due"
      fi
    done
    if [ "$attempt" = 2 ] && [ $# = 0 ]; then break; fi
    if launch "$@"; then return 0; fi
    read_control
  done
  fail_with_log "PostgreSQL did not start."
}

# await_exit MILLISECONDS: whether the postmaster ended in that time.
await_exit() {
  read_clock
  exit_end=$((now + $1))
  while is_server_process "$pid"; do
    read_clock
    [ "$now" -lt "$exit_end" ] || return 1
    sleep 0.003
  done
}

# Ends the sessions, writes a checkpoint and sends all WAL to the standbys. The server would wait long for
# a standby that is unreachable, so it gets only two more seconds once the checkpoint is written.
stop_fast() {
  read_clock
  fast_end=$((now + $1))
  kill -INT "$pid" 2>/dev/null || return 0 # it has just ended
  until await_exit 250 || [ "$now" -ge "$fast_end" ]; do
    read_control
    if [ "$control_state" = 'shut down' ] && [ $((now + 2000)) -lt "$fast_end" ]; then
      fast_end=$((now + 2000))
    fi
  done
}

# A server whose data directory was moved or removed keeps the port for up to a minute.
stop_displaced_server() {
  { read -r displaced <"$STATE/pid"; } 2>/dev/null || return 0
  [ -e "/proc/$displaced/cwd" ] || return 0
  while grep -qsaF "config_file=$STATE/postgresql.conf" "/proc/$displaced/cmdline"; do
    kill -QUIT "$displaced" 2>/dev/null || break
    sleep 0.02
  done
}

# stop_server fast|immediate MILLISECONDS: no process is left on return. Escalates in time for the limit.
stop_server() {
  if [ "$1" = fast ] && is_running; then
    stop_fast $(($2 * 3 / 4))
    set -- immediate $(($2 / 4))
  fi
  if is_running && kill -QUIT "$pid" 2>/dev/null; then
    await_exit $(($2 / 3 < 2000 ? $2 / 3 : 2000)) || echo "PostgreSQL did not stop in time; killing it"
  fi
  while find_processes; do
    # shellcheck disable=SC2086 # a list of pids
    kill -KILL $processes 2>/dev/null || : # some have ended meanwhile; the loop looks again
    sleep 0.003
  done
  stop_displaced_server
  if [ -s "$STATE/pid" ]; then : >"$STATE/pid"; fi # it did not end by itself
}

# Leaves a server running that has the template's settings.
ensure_started() {
  if is_running && [ "$phase" != stopping ]; then
    if is_managed; then return 0; fi
    refuse_pending_restore
    echo "Restarting the server in $PGDATA as a standby: it was not started by koi"
    stop_server fast 90000
    sleep 1 # systemd runs the unit's stop command when the server has ended, which must not find ours
  fi
  start_standby
}
