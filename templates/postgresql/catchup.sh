# shellcheck shell=sh disable=SC2034,SC2154
# Lets `follow` take WAL from the archive, and a clone from a backup. The server fetches only while
# $FETCHING exists, which is never the case for a standby that counts.

# Writes $FETCHING, a script that fails for each file that is no part of the master's history. The archive may
# have a former master's segments from beyond the end of its timeline.
allow_fetching() {
  {
    echo "case \$1 in *.*) exit 1 ;;"
    while read -r parent switch _; do
      case $parent in [0-9]*) ;; *) continue ;; esac
      parse_lsn "$switch"
      segment_name "$parent" "$offset"
      echo "${segment%????????????????}*) [ \"\$1\" \\< $segment ] ;;"
    done <<EOF
$master_history
EOF
    echo 'esac'
  } >"$FETCHING"
}

# The server would ask the master for each history file after its own, and the master may lack some.
write_master_histories() {
  number=$((timeline > 2 ? timeline : 2))
  while [ "$number" -le "$master_timeline" ]; do
    history_file "$number"
    if [ ! -e "$history_path" ]; then
      history=$(printf '%s\n' "$master_history" | awk -v end="$number" '$1 + 0 >= end { exit } { print }')
      printf '%s\n' "$history" >"$history_path"
      : >"$PGDATA/pg_wal/archive_status/${history_path##*/}.done"
    fi
    number=$((number + 1))
  done
}

# archive_has_wal OFFSET: whether the archive has the segment with this position of the master's history.
archive_has_wal() {
  [ "$REHEARSAL" = false ] && find_fetch_command "$PGDATA" || return 1
  on=$master_timeline
  while read -r parent switch _; do
    case $parent in [0-9]*) ;; *) continue ;; esac
    parse_lsn "$switch"
    if [ $(($1 / segment_size)) -lt $((offset / segment_size)) ]; then on=$parent && break; fi
  done <<EOF
$master_history
EOF
  segment_name "$on" "$1"
  mkdir -p "$STATE/probe"
  found=true
  (configured=$fetch_command && run_archive_command probe "$segment") && [ -s "$STATE/probe/$segment" ] ||
    found=false
  rm -rf "$STATE/probe"
  "$found"
}

# Starts the server as a standby that also reads the archive.
start_fetching_standby() {
  echo "KOI_REPORT fetching WAL from the archive"
  find_fetch_command "$PGDATA" || fail "This node has no restore_command any more."
  shell_quote "$FETCHING"
  restore_command="sh $quoted %f 2>/dev/null && ( $fetch_command ) && test -e $quoted || exit 1"
  stop_server fast 60000
  write_master_histories
  allow_fetching
  start_standby "$standby_conninfo" "$slot"
}

# Puts the latest backup in place of the data directory. False if the master has to be copied instead: also
# with tablespaces, which the replay would create among the former data, and if this backup has failed before.
clone_from_backup() {
  writes_to_stanza && [ ! -e "$STATE/backup_tried" ] || return 1
  [ "$(echo 'SELECT count(*) FROM pg_tablespace' | run_psql 60 "$conninfo")" = 2 ] || return 1
  read_repository
  [ "$stanza_id" = "$master_id" ] && choose_backup "$master_history" "$master_timeline" || return 1
  has_database || mark_incomplete
  remove_directory "$STATE/new"
  echo "KOI_REPORT restoring the backup $backup"
  if ! restore_backup "$STATE/new" "--tablespace-map-all=$STATE/new/unexpected" ||
    ! is_empty "$STATE/new/pg_tblspc"; then
    echo "Cannot use the backup $backup: $tool_error"
    return 1
  fi
  : >"$STATE/backup_tried"
  move_wal "$STATE/new" && mark_incomplete || exit 1
}
