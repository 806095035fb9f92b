# shellcheck shell=sh disable=SC2034,SC2154
# Finds and stops the local server. The guards run this when no Java may be able to start.
# Functions return their result in a variable, because a subshell or a program lengthens a failover.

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

# Sets `processes` to all of the server's, including backends that outlived their postmaster.
find_processes() {
  processes=
  for process in /proc/[0-9]*; do
    if is_server_process "${process#/proc/}"; then processes="$processes ${process#/proc/}"; fi
  done
  [ -n "$processes" ]
}

# control_says PATTERN: whether pg_controldata prints such a line.
control_says() {
  "$BIN/pg_controldata" -D "$PGDATA" | grep -qx "$1"
}

# Ends the WAL senders of distant nodes, since a shutdown waits for every sender. One that cannot send its
# last message needs a second signal.
end_distant_senders() {
  [ -n "${KOI_DISTANT_ADDRESSES:-}" ] && find_processes || return 0
  for process in $processes; do
    title=
    { read -r title <"/proc/$process/cmdline"; } 2>/dev/null || : # it has no newline
    for address in $KOI_DISTANT_ADDRESSES; do
      case $title in
        *" walsender koi_replication $address("*)
          { kill -TERM "$process" && sleep 0.01 && kill -TERM "$process"; } 2>/dev/null || :
          ;;
      esac
    done
  done
}

# Ends the sessions, writes a checkpoint and sends all WAL to the standbys. The server would wait long for
# a standby that is unreachable, so it gets only two more seconds once the checkpoint is written.
stop_fast() {
  read_clock
  fast_end=$((now + $1))
  kill -INT "$pid" 2>/dev/null || return 0 # it has just ended
  end_distant_senders
  until await_exit 250 || [ "$now" -ge "$fast_end" ]; do
    end_distant_senders
    if [ $((now + 2000)) -lt "$fast_end" ] && control_says 'Database cluster state: *shut down'; then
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

# Afterwards a server that is started by hand has only the administrator's settings.
remove_outside_settings() {
  rm -f "$CONFIG_DIR/conf.d/zz-koi.conf" || return 1
  [ -e "$STATE/pinned" ] || return 0
  if [ -f "$PGDATA/postgresql.auto.conf" ]; then
    sed -i '/^\s*synchronous_standby_names\b/Id' "$PGDATA/postgresql.auto.conf" || return 1
  fi
  rm "$STATE/pinned"
}
