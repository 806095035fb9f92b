# shellcheck shell=sh disable=SC2034,SC2154
# Takes back the WAL that the master does not have, with pg_rewind. Its success alone proves too little.

# Sets `start` (X/Y) and, if the label names it, `timeline`.
read_backup_label() {
  while IFS=: read -r label value; do
    value=${value# }
    case $label in
      'START WAL LOCATION') start=${value%% *} ;;
      'START TIMELINE') timeline=$value ;;
    esac
  done <"$PGDATA/backup_label"
}

# pg_rewind restores only the pages that WAL up to the control file's position has changed. After a crash that
# position is too low until replay has ended. Its own recovery would run the server as a primary.
stop_at_end_of_wal() {
  await_replay
  if is_ready; then
    # A shutdown records the position only if it finds no restart point to write.
    echo CHECKPOINT | sql 0 || return 1
  fi
  stop_server fast 600000
  control_confirms_position && [ "$control_state" = 'shut down in recovery' ] && return 0
  echo "The control file does not confirm that all WAL was replayed"
  return 1
}

# pg_rewind removes the segments that the master lacks. Links keep them, and need no space.
keep_common_wal() {
  rm -rf "$STATE/common_wal"
  mkdir "$STATE/common_wal" || return 1
  set --
  for file in "$PGDATA"/pg_wal/????????????????????????; do
    segment_start "${file##*/}"
    if [ "$offset" -lt "$fork" ]; then set -- "$@" "$file"; fi
  done
  [ $# = 0 ] || ln "$@" "$STATE/common_wal" 2>/dev/null || : # pg_wal is on another file system
}

# Replay begins at the redo point of the last common checkpoint, which may be long before the fork.
restore_common_wal() {
  read_backup_label
  parse_lsn "$start"
  needed=$((offset - offset % segment_size))
  while [ $((needed + segment_size)) -le "$fork" ]; do
    suffix=$(printf %08X%08X $((needed >> 32)) $(((needed & 0xFFFFFFFF) / segment_size)))
    for file in "$STATE"/common_wal/????????"$suffix"; do
      if [ -f "$file" ] && [ ! -e "$PGDATA/pg_wal/${file##*/}" ]; then
        mv "$file" "$PGDATA/pg_wal" && touch "$PGDATA/pg_wal/archive_status/${file##*/}.done" || return 1
      fi
    done
    set -- "$PGDATA"/pg_wal/????????"$suffix"
    if [ ! -f "$1" ]; then
      echo "Neither this node nor $KOI_MASTER has the WAL from the last common checkpoint, $start"
      return 1
    fi
    needed=$((needed + segment_size))
  done
  sync "$PGDATA/pg_wal"
}

# rewind CONNINFO: needs the final position and `fork`. False if only a clone helps.
rewind() {
  echo "KOI_REPORT rewinding to the history of $KOI_MASTER"
  stop_at_end_of_wal || return 1
  # Version 15 takes both timelines from the last checkpoints.
  read -r version <"$PGDATA/PG_VERSION"
  [ "$version" -gt 15 ] || [ "$checkpoint_timeline" = "$timeline" ] || return 1
  echo "SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE timeline_id <> $master_timeline \\gexec" |
    run_psql 0 "$1" || fail "Cannot request a checkpoint on $KOI_MASTER"
  keep_common_wal || return 1
  mark_incomplete || exit 1
  # Without a label it found nothing to do, which is wrong: the histories differ.
  relay_progress "$BIN/pg_rewind" -D "$PGDATA" --source-server="$1 dbname=postgres" --no-ensure-shutdown &&
    [ -f "$PGDATA/backup_label" ] && restore_common_wal
  rewound=$?
  rm -rf "$STATE/common_wal"
  # These are copies of the master's, which archives the files itself.
  for marker in "$PGDATA"/pg_wal/archive_status/*.ready; do
    if [ -e "$marker" ]; then mv -f "$marker" "${marker%.ready}.done"; fi
  done
  return "$rewound"
}
