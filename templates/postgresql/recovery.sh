# shellcheck shell=sh disable=SC2034,SC2154
# Watches the server's recovery, also while it accepts no connections.

# Sets `recovery_point` to a text that changes while the startup process works, and not while it waits for
# WAL. Before its title names a segment, it flushes the data directory, and only its CPU time shows that.
read_recovery_point() {
  recovery_point='no recovery'
  find_server_process startup || return 0
  case $title in
    *' recovering '* | *' waiting for '*)
      title=${title% waiting}
      startup=$process segment=${title##* } counted=wchar: bytes=0
      # Without a source of WAL it reads the last page again and again.
      if find_server_process walreceiver && [ "${title#* streaming }" != "$title" ]; then
        counted='wchar: rchar:'
      fi
      { while read -r label value; do
        case $counted in *"$label"*) bytes=$((bytes + value)) ;; esac
      done <"/proc/$startup/io"; } 2>/dev/null || : # the process has ended
      recovery_point="WAL segment $segment, $((bytes >> 20)) MB of I/O"
      ;;
    *)
      ticks=$(awk '{ print $14 + $15 }' "/proc/$process/stat" 2>/dev/null) || return 0
      recovery_point="${ticks}0 ms of CPU time"
      ;;
  esac
}

# advances TEXT: reports it as progress if it is new. False once it has been the same for the stall limit.
advances() {
  read_clock
  if [ "$1" != "${last_progress:-}" ]; then
    last_progress=$1 stall_end=$((now + STALL_LIMIT_MS))
    if [ "$now" -ge "${next_report:-0}" ]; then
      next_report=$((now + 1000))
      echo "KOI_PROGRESS $1"
    fi
  fi
  [ "$now" -lt "$stall_end" ]
}

# As advances, for a loop that polls often: it looks at the recovery once a second.
recovery_advances() {
  read_clock
  [ "$now" -ge "${next_look:=$((now + 1000))}" ] || return 0
  next_look=$((now + 1000))
  read_recovery_point
  advances "recovery: $recovery_point"
}

# Whether the control file says that every page is older than `lsn` on `timeline`, and replay has been there.
control_confirms_position() {
  read_control
  parse_lsn "$min_recovery"
  [ "$min_recovery_timeline" = "$timeline" ] && [ "$offset" -ge "$lsn" ]
}

# Returns when the server has replayed up to `lsn`, waits for WAL that it does not have, or has ended.
await_replay() {
  while is_running; do
    if [ "$phase" = ready ]; then
      replay=$(
        sql 60 -v "lsn=$lsn" <<'EOF'
SELECT pg_wal_replay_resume() \gset
SELECT CASE WHEN pg_last_wal_replay_lsn() - '0/0' >= :lsn OR EXISTS (SELECT FROM pg_stat_activity
              WHERE backend_type = 'startup' AND wait_event = 'RecoveryRetrieveRetryInterval') THEN 'done'
            ELSE pg_last_wal_replay_lsn()::text END;
EOF
      ) || fail_with_log "PostgreSQL does not answer."
      if [ "$replay" = 'done' ]; then return 0; fi
      advances "replayed $replay"
    else
      if control_confirms_position; then return 0; fi
      if find_server_process startup && [ "${title#* waiting for }" != "$title" ]; then return 0; fi
      recovery_advances
    fi || fail "PostgreSQL's recovery makes no progress. It must finish before the rewind. See $LOG."
    sleep 0.1
  done
}

# relay_progress COMMAND...: runs a tool with --progress, and reports the kilobytes that it has copied.
# Its last error stays in $STATE/tool.error.
relay_progress() {
  : >"$STATE/tool.error"
  { "$@" --progress 2>&1 && echo 'koi: success'; } | {
    outcome=1
    while read -r amount rest; do
      case "$amount $rest" in
        'koi: success') outcome=0 ;;
        [0-9]*/[0-9]*' kB '*) echo "KOI_PROGRESS copied $amount kB" ;;
        *': error: '*) printf '%s\n' "${rest#error: }" | tee "$STATE/tool.error" >&2 ;;
        *) printf '%s %s\n' "$amount" "$rest" >&2 ;;
      esac
    done
    exit "$outcome"
  }
}
