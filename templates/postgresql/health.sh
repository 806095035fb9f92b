# shellcheck shell=sh disable=SC2034,SC2154
# What `status` checks besides the role. Nothing here may fail because the disk is full.

# problem TEXT ADVICE
problem() {
  printf 'KOI_PROBLEM %s\nKOI_ADVICE %s\n' "$1" "$2"
}

# notice TEXT ADVICE
notice() {
  printf 'KOI_NOTICE %s\nKOI_ADVICE %s\n' "$1" "$2"
}

# level4_problem TEXT ADVICE: it must not change the verdict before `koi upgrade finalize`.
level4_problem() {
  if [ "${KOI_FEATURE_LEVEL:-0}" -ge 4 ]; then problem "$@"; else notice "$@"; fi
}

# has_lasted CONDITION MILLISECONDS [VALUE]: whether it has been seen for that long, with the same value,
# since it was last cleared. Also true if the time cannot be stored.
has_lasted() {
  read_clock
  if [ -s "$STATE/$1.since" ] && read -r since seen <"$STATE/$1.since" && [ "$seen" = "${3:-}" ]; then
    [ $((now - since)) -ge "$2" ]
  else
    ! { echo "$now${3:+ $3}" >"$STATE/$1.since"; } 2>/dev/null
  fi
}

clear_condition() {
  if [ -s "$STATE/$1.since" ]; then : >"$STATE/$1.since"; fi
}

# is_due TASK MILLISECONDS: true at the first call, and then once in each period.
is_due() {
  if [ -s "$STATE/$1.since" ] && ! has_lasted "$1" "$2"; then return 1; fi
  clear_condition "$1"
  has_lasted "$1" "$2" || : # begins the period
}

check_durability() {
  if [ "$fsync" = off ]; then
    problem "fsync is off on $KOI_NODE: a power cut can corrupt the database" "set fsync = on and reload"
  fi
  [ -n "$async_commits" ] || return 0
  [ "$state" = primary ] || async_commits="$async_commits on $KOI_NODE"
  if [ "${ALLOW_ASYNC_COMMITS:-false}" = true ]; then report=notice; else report=problem; fi
  allow='add ALLOW_ASYNC_COMMITS true to the environment in service.conf'
  [ ! -e .cluster ] || allow="set the service's parameter allow_async_commits in the cluster definition"
  "$report" "synchronous_commit is $async_commits: a failover can lose acknowledged commits" \
    "set it to on; if that is intended, $allow"
}

check_writability() {
  if [ "$connections_left" -le 0 ]; then
    problem "PostgreSQL on $KOI_NODE is out of connections" "close idle sessions, or raise max_connections"
  fi
  case $read_only in
    '') ;;
    server)
      refusal='refuses writes'
      [ "$state" = primary ] || refusal="on $KOI_NODE would refuse writes as master"
      problem "PostgreSQL $refusal: default_transaction_read_only is on" "set it to off and reload"
      ;;
    *)
      notice "The database $read_only refuses writes: default_transaction_read_only is on" \
        "unless that is intended, reset it with ALTER DATABASE"
      ;;
  esac
}

# The archiver is woken to try pgBackRest again: it would pause for a minute.
is_archiver_failing() {
  [ "$archiver" = failing ] || return 1
  if [ -n "${STANZA:-}" ] && is_due archiver_retry 5000 && find_server_process archiver; then
    kill -USR1 "$process"
  fi
  return 0
}

# The statistics miss an archive_command that hangs or is not found, so the oldest file is watched too.
check_archiver() {
  if [ "$repository_state" = unrestored ]; then
    echo 'KOI_ARCHIVER failing'
    return 0
  fi
  # Until koi has created the stanza, every call fails.
  if [ "$repository_state" = new ] && [ "$archiver" = failing ]; then archiver=on; fi
  if [ "$archiver" = failing ] && find_waiting_history; then
    if is_due history_retry 10000; then
      (
        exec </dev/null >/dev/null 2>&1
        settle_waiting_history
      ) &
    fi
    has_lasted history 5000 "$waiting_history" || archiver=on # it usually succeeds at once
  fi
  waiting=
  if [ "$archiver" != off ]; then
    for waiting in "$PGDATA"/pg_wal/archive_status/*.ready; do break; done
  fi
  if [ ! -e "$waiting" ]; then
    clear_condition archiver
    [ "$archiver" = off ] || echo 'KOI_ARCHIVER ok'
  elif [ -e "$UNSHARED" ]; then
    clear_condition archiver
    echo 'KOI_ARCHIVER ok'
    notice "$KOI_NODE archives no WAL until a standby follows it" "bring a standby back"
  elif has_lasted archiver "$((STALL_LIMIT_MS * 2))" "${waiting##*/}" || is_archiver_failing; then
    echo 'KOI_ARCHIVER failing'
    problem "WAL archiving fails or hangs on $KOI_NODE, and pg_wal grows" \
      "check archive_command, and see $LOG"
  else
    echo 'KOI_ARCHIVER ok'
  fi
  if ! find_spooled; then
    clear_condition spool
    return 0
  fi
  if is_due archive_retry 10000; then archive_spool_in_background; fi
  text="The WAL archive lacks files from when $KOI_NODE was master"
  if has_lasted spool "$STALL_LIMIT_MS" "$spooled"; then
    problem "$text" "archive_command fails (see $LOG); remove those that the archive has in full from $SPOOL"
  else
    notice "$text" "koi is archiving them from $SPOOL"
  fi
}

# A server that runs ignores a file with an error, and then does not start again.
check_configuration() {
  is_due configuration 10000 || return 0
  if is_configuration_valid; then
    ask_facts || return 0 # the next check tells whether the server answers
    if [ -z "$configuration_error" ]; then
      check_access_rules
      return 0
    fi
  fi
  clear_condition configuration
  problem "PostgreSQL on $KOI_NODE would not start again: $configuration_error" "correct the file"
}

# Open connections outlast a replaced pg_hba.conf, but after a failover no standby could connect.
check_access_rules() {
  is_managed && is_configuration_valid hba_file || return 0
  if grep -Eqs "^host(ssl)? replication,postgres $REPLICATION_ROLE .* # koi$" "$configured"; then return 0; fi
  # A program that is writing the file would lose the rest of its rules if koi replaced it now.
  checksum=$(cksum "$configured" 2>&1) || :
  sleep 0.5
  if [ "$checksum" != "$(cksum "$configured" 2>&1)" ]; then
    clear_condition configuration
  elif [ -e "$configured" ] && [ ! -s "$configured" ]; then
    clear_condition configuration
    problem "$configured on $KOI_NODE is empty" "write its rules again; koi then adds its own"
  elif (write_access_rules); then
    echo "Added koi's lines to $configured again" >&2
    reload
  else
    clear_condition configuration
    problem "$configured on $KOI_NODE lacks koi's lines, and cannot be written" "make its folder writable"
  fi
}

check_set_aside() {
  for copy in "$PGDATA".old-*; do
    has_user_data "$copy" || continue
    if [ -e "$copy/koi_expires" ]; then echo "KOI_SET_ASIDE $copy"; else echo "KOI_SOLE_COPY $copy"; fi
  done
  if [ -e "$RESTORED/koi_restored" ]; then echo "KOI_SET_ASIDE $RESTORED"; fi
}

# Sets `crash` to the cause if the server that koi started last has ended by itself.
find_crash() {
  [ -s "$STATE/pid" ] || return 1
  crash=$(tail -n 100 "$LOG" 2>/dev/null | awk '
    /LOG:  starting PostgreSQL/ { cause = "" }
    cause == "" && sub(/.*PANIC:  /, "") { cause = $0 }
    cause == "" && /was terminated by signal/ && sub(/.*LOG:  /, "") { cause = $0 }
    END { print cause }')
  [ -n "$crash" ]
}
