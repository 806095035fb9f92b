# shellcheck shell=sh disable=SC2034,SC2154
# A position is a timeline and the end of the last complete WAL record on it, as a byte offset.
#
# The server cannot give a final one: pg_last_wal_receive_lsn() is lost in a restart and may point into a
# record, and pg_last_wal_replay_lsn() lags. So the WAL that has not been replayed is read from pg_wal.

# parse_lsn X/Y: sets `offset`.
parse_lsn() {
  offset=$((0x${1%/*} * 0x100000000 + 0x${1#*/}))
}

# segment_start NAME: sets `offset`. After the timeline, the name has the upper half of the offset, and then
# the segment's number in the lower half. Needs read_control.
segment_start() {
  set -- "${1#????????}"
  offset=$((0x${1%????????} * 0x100000000 + 0x${1#????????} * segment_size))
}

# segment_name TIMELINE OFFSET: sets `segment`. Needs read_control.
segment_name() {
  segment=$(printf %08X%08X%08X "$1" $(($2 >> 32)) $((($2 & 0xFFFFFFFF) / segment_size)))
}

# Sets `newest_timeline` from the history files.
find_newest_timeline() {
  newest_timeline=1
  for file in "$PGDATA"/pg_wal/????????.history; do
    file=${file##*/}
    if [ "$file" != '????????.history' ]; then newest_timeline=$((0x${file%.history})); fi
  done
}

# history_file TIMELINE: sets `history_path`.
history_file() {
  history_path=$PGDATA/pg_wal/$(printf %08X "$1").history
}

# is_in_history TIMELINE OFFSET HISTORY NEWEST: whether the history of the timeline NEWEST has that position.
is_in_history() {
  [ "$1" != "$4" ] || return 0
  while read -r parent switch _; do
    if [ "$parent" = "$1" ]; then
      parse_lsn "$switch"
      [ "$2" -le "$offset" ]
      return
    fi
  done <<EOF
$3
EOF
  return 1
}

# scan_wal TIMELINE OFFSET: if a record follows there, sets `timeline` and `lsn` to the end of the last one.
scan_wal() {
  first=$(printf %08X%08X%08X "$1" $(($2 >> 32)) $((($2 & 0xFFFFFFFF) / segment_size)))
  [ -f "$PGDATA/pg_wal/$first" ] || return 1
  # Without a last segment pg_waldump waits for the next one.
  for last in "$PGDATA/pg_wal/${first%????????????????}"????????????????; do :; done
  # It reports the end of the WAL as an error, so only its output tells what happened.
  from=$(printf %X/%X $(($2 >> 32)) $(($2 & 0xFFFFFFFF)))
  scan=$("$BIN/pg_waldump" --stats -p "$PGDATA/pg_wal" -s "$from" "$first" "${last##*/}" 2>&1) || :
  case $scan in
    *'could not open'* | *'could not read'*) fail "Cannot read the WAL in $PGDATA: ${scan##*pg_waldump: }" ;;
    *'WAL statistics between '*)
      scan=${scan#*WAL statistics between * and }
      parse_lsn "${scan%%:*}"
      timeline=$1 lsn=$offset
      ;;
    *'could not find a valid record after'* | *'WAL segment size'*) return 1 ;; # the latter: still all zeros
    *) fail "Cannot read the WAL in $PGDATA: $scan" ;;
  esac
}

# scan_newer_timelines TIMELINE: as scan_wal, for the newest timeline after this one that has a record.
scan_newer_timelines() {
  find_newest_timeline
  candidate=$newest_timeline
  while [ "$candidate" -gt "$1" ]; do
    history_file "$candidate"
    if [ -f "$history_path" ]; then
      offset= # see skip_archived_timelines for a file without a parent
      while read -r parent switch _; do
        case $parent in [0-9]*) parse_lsn "$switch" ;; esac
      done <"$history_path"
      if [ -n "$offset" ] && scan_wal "$candidate" "$offset"; then return 0; fi
    fi
    candidate=$((candidate - 1))
  done
  return 1
}

# Sets `timeline` and `lsn` from the files alone. Needs read_control.
scan_from_checkpoint() {
  if scan_newer_timelines "$checkpoint_timeline"; then return 0; fi
  parse_lsn "$checkpoint"
  scan_wal "$checkpoint_timeline" "$offset" || fail "The WAL in $PGDATA lacks the checkpoint at $checkpoint"
}

# Moves `timeline` and `lsn` from the last replayed record to the last one on disk. Needs read_control.
scan_from_replay() {
  scan_newer_timelines "$timeline" || scan_wal "$timeline" "$lsn" || : # nothing waits for replay
}

# The history file of a timeline without records is left by an interrupted promotion, or comes from a primary
# that this server could not follow. The server would insist on that timeline. Needs read_control.
remove_unused_timelines() {
  find_newest_timeline
  [ "$newest_timeline" -gt "$checkpoint_timeline" ] || return 0
  scan_newer_timelines "$checkpoint_timeline" || timeline=$checkpoint_timeline
  while [ "$newest_timeline" -gt "$timeline" ]; do
    history_file "$newest_timeline"
    rm -f "$history_path"
    newest_timeline=$((newest_timeline - 1))
  done
}

# ask_position [SQL]: runs the SQL, then sets `role` (primary, streaming or detached), `timeline` and `lsn`
# from the server: what it has flushed, or as a standby replayed. False if it does not answer.
#
# A primary that has flushed up to a page boundary may be inside a record, which a crash would take back.
# It then commits an empty message, to have the end of a record to report.
ask_position() {
  answer=$(
    sql 20 <<EOF
${1:-}
IDENTIFY_SYSTEM \\gset before_
SET synchronous_commit = local;
SELECT CASE WHEN NOT pg_is_in_recovery() THEN 'primary'
            WHEN EXISTS (SELECT FROM pg_stat_wal_receiver) THEN 'streaming' ELSE 'detached' END AS role,
       CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn()
            ELSE (SELECT CASE WHEN (flushed - '0/0') % current_setting('wal_block_size')::int <> 0
                              THEN flushed ELSE pg_logical_emit_message(true, 'koi', '') END
                  FROM pg_current_wal_flush_lsn() AS flushed) END - '0/0' AS lsn \\gset
IDENTIFY_SYSTEM \\gset after_
\\echo :role :before_timeline :after_timeline :lsn
EOF
  ) || return 1
  read -r role timeline timeline_after lsn <<EOF
$answer
EOF
  [ "$timeline" = "$timeline_after" ] || ask_position
}

# A WAL receiver flushes what it has when it ends. The startup process would end it only once replay has
# caught up.
stop_receiver() {
  write_role_settings "$NO_STANDBY"
  reload
  if find_server_process walreceiver; then
    kill -TERM "$process" 2>/dev/null || : # AWAIT_NO_RECEIVER confirms it
  fi
  # A promotion waits for this worker, which may wait for the lost master until TCP gives up.
  if find_server_process slotsync; then kill -TERM "$process" 2>/dev/null || :; fi
}

AWAIT_NO_RECEIVER="
DO \$\$ BEGIN
  IF current_setting('primary_conninfo') <> '' THEN
    RAISE 'PostgreSQL did not reload its configuration';
  END IF;
  WHILE EXISTS (SELECT FROM pg_stat_activity WHERE backend_type = 'walreceiver'
                OR backend_type = 'startup' AND wait_event = 'RecoveryWalStream') LOOP
    PERFORM pg_sleep(0.001);
    COMMIT;
  END LOOP;
END \$\$;"

# An interrupted `follow` may have left a server that takes WAL from the archive.
stop_fetching() {
  [ -e "$FETCHING" ] || return 0
  if is_running && is_managed; then stop_server immediate 5000 >&2; fi
  rm -f "$FETCHING"
}

# Stops replication, then sets `timeline` and `lsn` to all that is on disk, whether or not the server runs.
read_final_position() {
  stop_fetching
  read_control
  if is_running; then
    is_managed || fail "The server in $PGDATA was not started by koi, and is left as it is"
    # A crashed primary keeps this state until it has flushed its files and begins to recover.
    if [ "$control_state" = 'in production' ] && [ "$phase" != starting ]; then
      fail "The server in $PGDATA is a primary that accepts writes"
    fi
    may_receive=true
    if is_attached; then
      stop_receiver
    elif [ "$phase" = starting ]; then
      may_receive=false
    fi
    if [ "$phase" = ready ] && ask_position "$AWAIT_NO_RECEIVER"; then
      scan_from_replay
      return
    fi
    if "$may_receive"; then
      echo "Stopping PostgreSQL: it did not confirm that it has stopped replicating" >&2
      stop_server immediate 5000 >&2
    fi
  else
    stop_server immediate 5000 >&2 # backends that outlived the postmaster
  fi
  read_control
  if [ "$control_state" != 'shut down' ]; then
    sync "$PGDATA"/pg_wal/????????????????????????
  fi
  scan_from_checkpoint
}
