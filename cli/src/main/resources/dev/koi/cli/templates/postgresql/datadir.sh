# shellcheck shell=sh disable=SC2154
# Creates and replaces the data directory. A new one is built in $STATE/new and renamed when it is complete.
# That unfinished copy is the only thing that is ever deleted.

# Whether anything was created in the database since initdb: such objects have numbers from 16384.
has_user_data() {
  for path in "$PGDATA"/base/[0-9][0-9][0-9][0-9][0-9]* "$PGDATA"/base/*/[0-9][0-9][0-9][0-9][0-9]* \
    "$PGDATA"/pg_tblspc/*; do
    number=${path##*/}
    case $number in
      *[!0-9]*) ;;
      *) if [ "$number" -ge 16384 ]; then return 0; fi ;;
    esac
  done
  for path in "$PGDATA"/base/*/2613; do # pg_largeobject
    if [ -s "$path" ]; then return 0; fi
  done
  return 1
}

mark_incomplete() {
  rm -f "$STATE/cloned"
  : >"$STATE/incomplete"
  sync "$STATE/incomplete" "$STATE"
}

install_new_directory() {
  stop_server fast 60000
  if [ -d "$PGDATA" ] && ! is_empty "$PGDATA"; then
    aside=$PGDATA.old-$(date -u +%Y%m%dT%H%M%SZ)
    mv -T "$PGDATA" "$aside"
    echo "Moved the previous data directory to $aside. Remove it when you no longer need it."
  fi
  mv -T "$STATE/new" "$PGDATA"
  sync "${PGDATA%/*}/" "$STATE"
}

create_database() {
  is_empty "$PGDATA" || fail "$PGDATA is not empty, but holds no database. Move it away or repair it."
  echo "Creating a database in $PGDATA"
  rm -rf "$STATE/new"
  "$BIN/initdb" -D "$STATE/new" --encoding=UTF8 --locale=C.UTF-8 --data-checksums --auth-local=peer \
    --auth-host=scram-sha-256 --no-instructions >/dev/null
  install_new_directory
}

# clone CONNINFO SLOT. A usable data directory stays in place until the copy is complete.
clone() {
  has_database || mark_incomplete
  rm -rf "$STATE/new"
  echo "KOI_REPORT cloning $KOI_MASTER"
  "$BIN/pg_basebackup" -d "$1" -D "$STATE/new" --slot "$2" --wal-method=stream --checkpoint=fast \
    --no-manifest --no-password || fail "Cannot clone the database of $KOI_MASTER"
  mark_incomplete
  install_new_directory
  echo "$KOI_EPOCH" >"$STATE/cloned"
}

# Whether a complete clone of this master is in place. If it does not start, more copies only fill the disk.
is_fresh_clone() {
  [ -f "$STATE/cloned" ] && read -r epoch <"$STATE/cloned" && [ "$epoch" = "$KOI_EPOCH" ]
}

# rewind CONNINFO: takes back what the primary does not have. False if only a clone helps.
rewind() {
  echo "KOI_REPORT rewinding to the history of $KOI_MASTER"
  # pg_rewind needs a clean shutdown. Its own recovery would run the server as a primary.
  stop_server fast 600000
  read_control
  # Version 15 takes both timelines from the last checkpoints.
  read -r version <"$PGDATA/PG_VERSION"
  [ "$version" -gt 15 ] || [ "$checkpoint_timeline" = "$timeline" ] || return 1
  echo "SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE timeline_id <> $master_timeline \\gexec" |
    run_psql 0 "$1" || fail "Cannot request a checkpoint on $KOI_MASTER"
  mark_incomplete || exit 1
  "$BIN/pg_rewind" -D "$PGDATA" --source-server="$1 dbname=postgres" --no-ensure-shutdown || return 1
  # Without a label it found nothing to do, which is wrong: the histories differ.
  [ -f "$PGDATA/backup_label" ]
}
