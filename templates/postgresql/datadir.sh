# shellcheck shell=sh disable=SC2154
# Creates and replaces the data directory. A new one is built in $STATE/new and renamed when it is complete.
# Only that unfinished copy is ever deleted, and former directories by order. KEEP_ASIDE limits only those
# that have the file koi_expires, because the master had all their acknowledged commits.

# has_numbered_object PATH...: whether one is named after an object that was created since initdb.
has_numbered_object() {
  for path in "$@"; do
    number=${path##*/}
    case $number in
      *[!0-9]*) ;;
      *) if [ "$number" -ge 16384 ]; then return 0; fi ;;
    esac
  done
  return 1
}

# has_user_data [DIRECTORY]
has_user_data() {
  set -- "${1:-$PGDATA}"
  if has_numbered_object "$1"/base/[0-9][0-9][0-9][0-9][0-9]* "$1"/pg_tblspc/* ||
    has_numbered_object "$1"/base/*/[0-9][0-9][0-9][0-9][0-9]*; then
    return 0
  fi
  for path in "$1"/base/*/2613; do # pg_largeobject
    if [ -s "$path" ]; then return 0; fi
  done
  return 1
}

mark_incomplete() {
  rm -f "$STATE/cloned"
  : >"$STATE/incomplete"
  sync "$STATE/incomplete" "$STATE"
}

# install_tablespaces DIRECTORY NAME: a tablespace is copied to FOLDER/NAME. This puts it in place, and what
# was there into FOLDER/old-TIME.
install_tablespaces() {
  for link in "$1"/pg_tblspc/*; do
    folder=$(readlink "$link") && [ "${folder##*/}" = "$2" ] || continue
    folder=${folder%/*}
    for fresh in "$folder/$2"/PG_*; do
      [ -e "$fresh" ] || continue
      if [ -e "$folder/${fresh##*/}" ]; then
        mkdir -p "$folder/${aside##*.}"
        mv "$folder/${fresh##*/}" "$folder/${aside##*.}"
        for former in "$aside"/pg_tblspc/*; do
          if [ "$former" -ef "$folder" ]; then ln -sfn "$folder/${aside##*.}" "$former"; fi
        done
      fi
      mv "$fresh" "$folder"
    done
    [ ! -d "$folder/$2" ] || rmdir "$folder/$2"
    ln -sfn "$folder" "$link"
    sync "$folder" "${link%/*}"
  done
}

# install_directory DIRECTORY NAME: see install_tablespaces.
install_directory() {
  stop_server fast 60000
  while aside=$PGDATA.old-$(date -u +%Y%m%dT%H%M%SZ) && [ -e "$aside" ]; do sleep 0.2; done
  if [ -d "$PGDATA" ] && ! is_empty "$PGDATA"; then
    rm -f "$PGDATA/koi_expires" "$PGDATA/koi_unused" # somebody may have moved it back
    mv -T "$PGDATA" "$aside"
    if [ -e "$REDUNDANT" ]; then : >"$aside/koi_expires"; fi
    if [ -e "$STATE/from_backup" ]; then : >"$aside/koi_unused"; fi
    echo "Moved the previous data directory to $aside. Remove it when you no longer need it."
  fi
  rm -f "$STATE/from_backup" "$REDUNDANT"
  install_tablespaces "$@"
  mv -T "$1" "$PGDATA"
  sync "${PGDATA%/*}/" "$STATE"
}

# Sets `wal_folder` to a new one in WAL_DIR; false without that parameter. Each data directory has its own.
make_wal_folder() {
  [ -n "${WAL_DIR:-}" ] || return 1
  wal_folder=$(mktemp -d "$WAL_DIR/koi-wal-XXXXXX") || fail "Cannot create a folder in $WAL_DIR"
}

# move_wal DIRECTORY: for one that no server has used yet.
move_wal() {
  make_wal_folder || return 0
  cp -a "$1/pg_wal/." "$wal_folder" && rm -r "$1/pg_wal" && ln -s "$wal_folder" "$1/pg_wal"
}

# remove_directory DIRECTORY: with the folders that koi has made for its WAL and its tablespaces.
remove_directory() {
  for link in "$1/pg_wal" "$1"/pg_tblspc/*; do
    folder=$(readlink "$link") || continue
    case ${folder##*/} in koi-wal-* | koi-new | koi-restored | "${1##*.}") rm -rf "$folder" ;; esac
  done
  rm -rf "$1"
}

# A recovery may have outlived an interrupted `restore`.
remove_restored() {
  if { read -r stray <"$RESTORED/postmaster.pid"; } 2>/dev/null; then
    while [ "/proc/$stray/cwd" -ef "$RESTORED" ] && kill -QUIT "$stray"; do sleep 0.1; done
  fi
  remove_directory "$RESTORED"
}

create_database() {
  is_empty "$PGDATA" || fail "$PGDATA is not empty, but holds no database. Move it away or repair it."
  echo "Creating a database in $PGDATA"
  remove_directory "$STATE/new"
  set --
  if make_wal_folder; then set -- "--waldir=$wal_folder"; fi
  run_initdb "$STATE/new" "$@"
  install_directory "$STATE/new" koi-new
}

# check_room_for_clone CONNINFO: a copy that cannot fit would fill the disk and load the master at each retry.
# The master may have shrunk, and this file system may compress, so the smaller of two sizes counts.
check_room_for_clone() {
  has_database || return 0
  remove_directory "$STATE/new"
  read -r free block_size <<EOF
$(stat -f -c '%a %S' "$STATE")
EOF
  free=$((free * block_size >> 20))
  own_size=$(du -sm "$PGDATA/base" | cut -f 1)
  [ "$free" -lt "${own_size:-0}" ] || return 0
  # Without an answer, the clone itself finds out.
  needed=$(echo "SELECT least(pg_tablespace_size('pg_default') >> 20, $own_size)" | run_psql 60 "$1") ||
    return 0
  [ "$free" -ge "$needed" ] ||
    fail "A clone needs $needed MB beside $PGDATA, and $free MB are free. Make room; or run" \
      "\`koi stop $KOI_NODE\`, move that folder to another disk, and run \`koi start $KOI_NODE\`."
}

# clone CONNINFO SLOT. A usable data directory stays in place until the copy is complete.
clone() {
  has_database || mark_incomplete
  remove_directory "$STATE/new"
  echo "KOI_REPORT cloning $KOI_MASTER"
  # Two lines for each tablespace: its folder on the master, and here.
  folders=$(
    run_psql 60 "$1" -v "pairs=${TABLESPACE_FOLDERS:-}" <<'EOF'
SELECT folder || E'\n' || coalesce((SELECT min(substr(pair, length(spcname) + 2))
    FROM unnest(string_to_array(:'pairs', ',')) AS pair WHERE starts_with(pair, spcname || '=')), folder)
  FROM pg_tablespace, pg_tablespace_location(oid) AS folder WHERE folder LIKE '/%';
EOF
  ) || fail "Cannot list the tablespaces of $KOI_MASTER"
  set -- -d "$1" --slot "$2" ${CLONE_RATE:+"--max-rate=${CLONE_RATE%B}"}
  if make_wal_folder; then set -- "$@" "--waldir=$wal_folder"; fi
  while IFS= read -r theirs && IFS= read -r folder; do
    rm -rf "$folder/koi-new"
    mapping=$(printf '%s\n' "$theirs" "$folder/koi-new" | sed 's/=/\\=/g' | paste -sd =)
    set -- "$@" "--tablespace-mapping=$mapping"
  done <<EOF
$folders
EOF
  relay_progress "$BIN/pg_basebackup" "$@" -D "$STATE/new" --wal-method=stream --checkpoint=fast \
    --no-manifest --no-password || fail "Cannot clone the database of $KOI_MASTER: $(cat "$STATE/tool.error")"
  mark_incomplete
  install_directory "$STATE/new" koi-new
  echo "$KOI_EPOCH" >"$STATE/cloned"
}

# Whether a complete clone of this master is in place. If it does not start, more copies only fill the disk.
is_fresh_clone() {
  [ -f "$STATE/cloned" ] && read -r epoch <"$STATE/cloned" && [ "$epoch" = "$KOI_EPOCH" ]
}

# directory_user DIRECTORY: says what uses it, and how to stop that. Fails if nothing does. Needs common.sh.
directory_user() (
  if { read -r who <"$1/postmaster.pid"; } 2>/dev/null && [ "/proc/$who/cwd" -ef "$1" ]; then
    word=$(printf '%s\n' "$1" | sed "s/'/'\\\\''/g")
    printf '%s\n' "a server runs in it. Stop it: runuser -u $(id -un) -- $BIN/pg_ctl stop -D '$word'"
  else
    folder_user "$1"
  fi
)

# remove_former_directories [KEEP]: all of them, or of those that expire all but so many, the oldest first.
# A backup that has never followed a master counts as the oldest.
# One that is in use stays, which is a failure only without KEEP.
remove_former_directories() {
  keep=${1:-} in_use=
  set --
  for former in "$PGDATA".old-[0-9][0-9][0-9][0-9][0-9][0-9][0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z; do
    [ -d "$former" ] || continue
    [ -z "$keep" ] || [ -e "$former/koi_expires" ] || continue
    if [ -e "$former/koi_unused" ]; then set -- "$former" "$@"; else set -- "$@" "$former"; fi
  done
  while [ $# -gt "${keep:-0}" ]; do
    if use=$(directory_user "$1"); then
      in_use="$in_use$1 is not deleted, because $use$NEWLINE"
    else
      echo "Removing $1"
      remove_directory "$1"
    fi
    shift
  done
  printf %s "$in_use" >&2
  [ -z "$in_use" ] || [ -n "$keep" ]
}
