# shellcheck shell=sh disable=SC2034,SC2154
# Archives the WAL that a former master left behind. With archive_mode=on no server does: a standby has no
# archiver, and the new master takes all that it has received for archived.
#
# The files are copied to $SPOOL, so that a slow or failing archive_command does not delay replication.
# It has the layout of pg_wal, which pgBackRest and WAL-G expect.

SPOOL=$STATE/unarchived

# Sets `spooled` to the name of the first file that waits; false if none does.
find_spooled() {
  for spooled in "$SPOOL"/????????*; do
    spooled=${spooled##*/}
    if [ "$spooled" != archive_status ] && [ -f "$SPOOL/$spooled" ]; then return 0; fi
  done
  return 1
}

# spool_file NAME
spool_file() {
  mkdir -p "$SPOOL/archive_status"
  if ! cp "$PGDATA/pg_wal/$1" "$SPOOL/.new"; then
    archive_spool || : # to make room; the next copy decides
    cp "$PGDATA/pg_wal/$1" "$SPOOL/.new" || fail "Cannot keep the unarchived WAL file $1 in $SPOOL"
  fi
  : >"$SPOOL/archive_status/$1.ready"
  sync "$SPOOL/.new"
  mv "$SPOOL/.new" "$SPOOL/$1"
  sync "$SPOOL"
  : >"$PGDATA/pg_wal/archive_status/$1.done"
  rm -f "$PGDATA/pg_wal/archive_status/$1.ready"
  advances "kept $1 for the archive"
}

# Needs the final position. A power cut can lose a .ready file, so a complete segment counts without one.
spool_unarchived_wal() {
  was_last_master || return 0
  read_setting archive_mode
  [ "$configured" = on ] || return 0
  own_timeline=$(printf %08X "$timeline")
  for file in "$PGDATA"/pg_wal/????????*; do
    file=${file##*/}
    marker=$PGDATA/pg_wal/archive_status/$file
    case $file in "$own_timeline"????????????????) segment_start "$file" ;; *) offset=$lsn ;; esac
    if [ -e "$marker.ready" ] ||
      { [ ! -e "$marker.done" ] && [ $((offset + segment_size)) -le "$lsn" ]; }; then
      spool_file "$file"
    fi
  done
}

# expand_archive_command TEMPLATE PATH: sets `expanded`, with %p, %f and %% replaced as the server does.
expand_archive_command() {
  expanded='' rest=$1
  while [ "${rest#*%}" != "$rest" ]; do
    expanded=$expanded${rest%%\%*}
    rest=${rest#*%}
    case $rest in
      p*) expanded=$expanded$2 ;;
      f*) expanded=$expanded${2##*/} ;;
      %*) expanded=$expanded% ;;
      *) expanded=$expanded%${rest%"${rest#?}"} ;;
    esac
    rest=${rest#?}
  done
  expanded=$expanded$rest
}

# Tries each file once, so that one which the archive refuses does not hold up the others.
archive_spool() (
  flock -n 9 || exit 0 # another run is at work
  read_setting archive_command
  [ -n "$configured" ] || exit 1
  cd "$PGDATA" || exit 1
  folder=../${STATE##*/}/unarchived
  exec 8<"$SPOOL"
  case $folder in *[!A-Za-z0-9_./-]*) folder=/proc/self/fd/8 ;; esac # %p is not quoted
  for file in "$SPOOL"/????????*; do
    [ -f "$file" ] || continue
    file=${file##*/}
    expand_archive_command "$configured" "$folder/$file"
    if env -u PGOPTIONS -u LC_ALL timeout 10m sh -c "$expanded" </dev/null >>"$LOG" 2>&1 9>&-; then
      rm -f "$SPOOL/$file" "$SPOOL/archive_status/$file.ready"
    else
      echo "koi: archive_command failed for $SPOOL/$file" >>"$LOG"
    fi
  done
) 9<"$SPOOL"

archive_spool_in_background() {
  find_spooled || return 0
  (
    exec </dev/null >/dev/null 2>&1
    archive_spool
  ) &
}
