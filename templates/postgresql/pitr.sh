# shellcheck shell=sh disable=SC2034,SC2154
# The steps of `restore`.

RECOVERY_LOG=$STATE/restore.log

# utc SECONDS
utc() {
  date -u -d "@$1" +%Y-%m-%dT%H:%M:%SZ
}

# archived_history TIMELINE: prints its history file.
archived_history() {
  [ "$1" = 1 ] || pgbackrest_ask repo-get --log-level-console=off \
    "archive/$STANZA/$archive_id/$(printf %08X "$1").history"
}

# Whether this node's server is a primary of the stanza's database. Sets `timeline`.
is_archiving_primary() {
  writes_to_stanza && has_database && is_ready && read_control && [ "$system_id" = "$stanza_id" ] &&
    ask_position && [ "$role" = primary ]
}

# read_history TIMELINE: sets `history`.
read_history() {
  history=$(archived_history "$1" 2>/dev/null) ||
    fail "The archive lacks timeline $1. \`koi status\` says whether archiving fails."
}

# Sets `target_timeline` and its `history` to the one that was in use at the target time; also
# `target_seconds`, `current_timeline` and `highest_timeline`. Each restore has noted in its history file
# which timeline it ended, and when. Sets `archived` to the last segment of that history, and `running` to
# whether this node is the primary of the database.
choose_timeline() {
  target_seconds=
  [ "$KOI_RESTORE_TO" = latest ] || target_seconds=$(date -d "$KOI_RESTORE_TO" +%s)
  read_highest_timeline || fail "The archive cannot be listed: $errors"
  current_timeline=${KOI_RESTORE_TIMELINE:-$highest_timeline} running=false
  [ "$current_timeline" -le "$highest_timeline" ] ||
    fail "--timeline: the archive has no timeline $current_timeline. Its highest is $highest_timeline."
  if is_archiving_primary; then current_timeline=$timeline running=true; fi
  highest_timeline=$((current_timeline > highest_timeline ? current_timeline : highest_timeline))
  earlier=${KOI_RESTORE_TIMELINE:-$current_timeline}
  read_arrivals
  if [ -z "${KOI_RESTORE_TIMELINE:-}" ]; then
    read_history "$earlier"
    refuse_ambiguity "$earlier" "$history" "$running" "$target_seconds"
  fi
  while [ -n "$earlier" ]; do
    target_timeline=$earlier
    read_history "$target_timeline"
    earlier=$(printf '%s\n' "$history" | awk -v time="$target_seconds" -v own="$target_timeline" '
      time != "" && $1 == "#" && $2 == "restored" && $4 > time + 0 && $7 < own + 0 { print $7; exit }')
  done
  # An earlier timeline may go on beyond its end in this history; check_end_of_archive allows for that.
  archived=$(printf %s "$arrivals" | while read -r _ on _ segment; do
    if is_in_history "$on" 0 "$history" "$target_timeline"; then echo "$segment"; fi
  done | sort | tail -n 1)
}

# Sets `tablespaces` to lines of OID FOLDER for those of the backup. The replay would create any other in its
# own folder, over the files of the running server.
read_tablespaces() {
  capture pgbackrest_ask info "--set=$backup" || fail "The backup $backup cannot be read: $output$errors"
  tablespaces=$(printf '%s\n' "$output" | sed -n 's|^ *.* (\([0-9]*\)) => \(/.*\)|\1 \2|p')
  for link in "$PGDATA"/pg_tblspc/*; do
    [ -L "$link" ] || continue
    case $NEWLINE$tablespaces in *"$NEWLINE${link##*/} "*) continue ;; esac
    fail "The tablespace in $(readlink "$link") is newer than the backup $backup, and a recovery could" \
      "overwrite it. Choose a time after a backup that has it, or move its tables and drop it."
  done
}

# A full disk would stop the server that runs.
check_room() {
  read -r free block_size <<EOF
$(stat -f -c '%a %S' "${PGDATA%/*}/")
EOF
  needed=$(((backup_bytes >> 20) + 256))
  [ -n "$tablespaces" ] || [ $((free * block_size >> 20)) -ge "$needed" ] ||
    fail "The copy needs $needed MB in ${PGDATA%/*}, and $((free * block_size >> 20)) MB are free." \
      "\`koi replica prune\` deletes former data."
}

# Recovery recognizes a time only by a later commit, so this adds one.
archive_latest_writes() {
  is_archiving_primary || return 0
  segment=$(
    sql 60 <<'EOF'
SET synchronous_commit = local;
SELECT pg_logical_emit_message(true, 'koi', '') \gset
SELECT pg_walfile_name(pg_switch_wal() - 1);
EOF
  ) || fail_with_log "PostgreSQL does not answer."
  while [ -e "$PGDATA/pg_wal/archive_status/$segment.ready" ]; do
    for waiting in "$PGDATA"/pg_wal/archive_status/*.ready; do break; done
    waiting=${waiting##*/}
    if ! advances "archiving ${waiting%.ready}"; then
      [ "$KOI_RESTORE_TO" != latest ] || [ "$target_timeline" != "$timeline" ] ||
        fail "Archiving fails, so the latest writes would be lost. See $LOG."
      return 0 # the target may be earlier
    fi
    sleep 0.1
  done
  if [ "$target_timeline" = "$timeline" ]; then archived=$segment; fi
}

restore_files() {
  set --
  while read -r oid folder; do
    [ -n "$oid" ] || continue
    if [ -L "$PGDATA/pg_tblspc/$oid" ]; then folder=$(readlink "$PGDATA/pg_tblspc/$oid"); fi
    rm -rf "$folder/koi-restored"
    set -- "$@" "--tablespace-map=$oid=$folder/koi-restored"
  done <<EOF
$tablespaces
EOF
  mkdir -p "$STATE"
  restore_backup "$RESTORED" "$@" || fail "Cannot restore the backup $backup: $tool_error"
  move_wal "$RESTORED"
  # The new timeline gets the first number that has no history file, and must be the highest.
  number=$((target_timeline + 1))
  while [ "$number" -le "$highest_timeline" ]; do
    file=$(printf %08X "$number").history
    archived_history "$number" >"$RESTORED/pg_wal/$file" 2>/dev/null ||
      echo '# unknown' >"$RESTORED/pg_wal/$file"
    : >"$RESTORED/pg_wal/archive_status/$file.done"
    number=$((number + 1))
  done
}

stop_recovery() {
  if [ -n "${recovery:-}" ] && kill -QUIT "$recovery" 2>/dev/null; then wait "$recovery" || :; fi
}

# The server takes no connection, starts no worker, and archives nothing until koi has promoted it.
recover_to_target() {
  [ -f "$STATE/role.conf" ] || : >"$STATE/role.conf"
  print_main_settings >"$STATE/restore.conf"
  echo 'local all all reject' >"$STATE/restore.hba"
  set --
  for target in $RECOVERY_TARGETS; do set -- "$@" -c "$target="; done
  if [ "$KOI_RESTORE_TO" != latest ]; then set -- "$@" -c "recovery_target_time=${KOI_RESTORE_TO%Z}+00"; fi
  prepared=$("$BIN/pg_controldata" -D "$RESTORED" | sed -n 's/^max_prepared_xacts setting: *//p')
  is_configuration_valid max_prepared_transactions "$STATE/restore.conf" || configured=0
  find_fetch_command "$RESTORED"
  rm -f "$RESTORED/standby.signal"
  : >"$RESTORED/recovery.signal"
  env -u PGOPTIONS "$POSTGRES" -D "$RESTORED" -c "config_file=$STATE/restore.conf" \
    -c "data_directory=$RESTORED" \
    -c "hba_file=$STATE/restore.hba" -c external_pid_file= -c listen_addresses= -c ssl=off \
    -c "unix_socket_directories=@koi-restore-$KOI_RESTORE_ID" -c hot_standby=off -c shared_buffers=128MB \
    -c huge_pages=off -c max_worker_processes=0 -c max_logical_replication_workers=0 -c autovacuum=off \
    -c "max_prepared_transactions=$((prepared > configured ? prepared : configured))" -c wal_log_hints=on \
    -c full_page_writes=on -c restart_after_crash=off -c synchronous_standby_names= -c archive_mode=on \
    -c archive_command= -c archive_library= -c archive_cleanup_command= -c recovery_end_command= \
    -c logging_collector=off -c log_destination=stderr -c log_min_messages=warning -c lc_messages=C \
    -c recovery_min_apply_delay=0 -c "restore_command=$fetch_command" -c recovery_target_action=promote \
    -c recovery_target_inclusive=on -c "recovery_target_timeline=$target_timeline" "$@" \
    </dev/null >"$RECOVERY_LOG" 2>&1 &
  recovery=$!
  until sed -n 8p "$RESTORED/postmaster.pid" 2>/dev/null | grep -q ready; do
    [ -e "/proc/$recovery/cwd" ] || fail_recovery
    segment=$(tail -n 20 "$RECOVERY_LOG" | sed -n 's/.*restored log file "\([0-9A-F]*\)".*/\1/p' | tail -n 1)
    [ -z "$segment" ] || advances "replaying $segment" || : # restore_timeout decides
    sleep 0.2
  done
  kill -INT "$recovery"
  wait "$recovery" || fail_recovery
  recovery=
  check_end_of_archive
}

# Without a target, recovery ends at a missing segment as if that were the end.
check_end_of_archive() {
  [ "$KOI_RESTORE_TO" = latest ] || return 0
  last=$(sed -n 's/.*restored log file "\([0-9A-F]\{24\}\)".*/\1/p' "$RECOVERY_LOG" | sort | tail -n 1)
  [ -n "$archived" ] || return 0
  segment_size=$("$BIN/pg_controldata" -D "$RESTORED" | sed -n 's/^Bytes per WAL segment: *//p')
  segment_start "$archived"
  expected=$offset
  # After a promotion, the archive has the new history file long before the first segment.
  last_timeline=$((0x${archived%????????????????}))
  if [ "$last_timeline" != "$target_timeline" ]; then
    switch=$(printf '%s\n' "$history" | awk -v timeline="$last_timeline" '$1 == timeline { print $2 }')
    [ -n "$switch" ] || return 0
    parse_lsn "$switch"
    offset=$(((offset / segment_size - 1) * segment_size))
    expected=$((offset < expected ? offset : expected))
  fi
  segment_start "$last"
  [ "$offset" -lt "$expected" ] || return 0
  read_last_commit
  fail "The archive has a gap after the segment $last. Give a time before ${last_commit:-that}."
}

read_last_commit() {
  last_commit=$(sed -n 's/.*last completed transaction was at log time //p' "$RECOVERY_LOG" | tail -n 1)
}

fail_recovery() {
  if grep -q 'recovery ended before configured recovery target was reached' "$RECOVERY_LOG"; then
    read_last_commit
    fail "The archive ends before $KOI_RESTORE_TO, or has a gap.${last_commit:+ It reaches $last_commit.}"
  fi
  cause=$(sed -nE 's/.*(FATAL|PANIC):  //p' "$RECOVERY_LOG" | head -n 1)
  fail "The recovery failed${cause:+: $cause}. See $RECOVERY_LOG."
}

# May be repeated after a crash.
install_restored() {
  if ! { read -r id <"$PGDATA/koi_restored" && [ "$id" = "$KOI_RESTORE_ID" ]; } 2>/dev/null; then
    { { read -r id && read -r ended; } <"$RESTORED/koi_restored" &&
      [ "$id" = "$KOI_RESTORE_ID" ]; } 2>/dev/null || fail "The recovered copy in $RESTORED is gone."
    for file in "$RESTORED"/pg_wal/????????.history; do :; done
    tail -n 1 "$file" | grep -q '^# restored' ||
      echo "# restored at $(date +%s) from timeline $ended" >>"$file"
    : >"$RESTORED/standby.signal"
    rm -f "$RESTORED/koi_diverged" "$RESTORED/koi_independent" "$RESTORED/koi_room"
    rm -f "$REDUNDANT" "$RESTORED/koi_rehearsal"
    if [ "$REHEARSAL" = true ]; then echo "$STANZA" >"$RESTORED/koi_rehearsal"; fi
    sync "$file" "$RESTORED"
    install_directory "$RESTORED" koi-restored
  fi
  rm -f "$STATE/incomplete" "$STATE/unprotected" "$STATE/reinit" "$UNSHARED"
}
