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
  was_last_master && [ ! -e "$UNSHARED" ] && [ "$REHEARSAL" = false ] || return 0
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

# Before a promotion: has the archiver offer the received files that the last master may not have archived.
# pgBackRest accepts those that it has. The last segment of an earlier timeline is incomplete.
offer_received_wal() {
  read_control
  { read -r _ _ archived <"$STATE/repository"; } 2>/dev/null || archived=
  find_newest_timeline
  history_file "$newest_timeline"
  history=
  [ ! -f "$history_path" ] || history=$(cat "$history_path")
  # The last segment of another cluster's timeline says nothing about this one's.
  is_in_history $((0x0${archived%????????????????})) 0 "$history" "$newest_timeline" || archived=
  set --
  for marker in "$PGDATA"/pg_wal/archive_status/*.done; do
    file=${marker##*/}
    file=${file%.done}
    # shellcheck disable=SC3012 # dash has it
    [ -f "$PGDATA/pg_wal/$file" ] && [ "$file" \> "$archived" ] || continue
    case $file in
      ????????.history) is_in_history $((0x${file%.history})) 0 "$history" "$newest_timeline" ;;
      *.*) false ;;
      *)
        segment_start "$file"
        is_in_history $((0x${file%????????????????})) $((offset + segment_size)) "$history" "$newest_timeline"
        ;;
    esac || continue
    : >"${marker%.done}.ready"
    set -- "$@" "$marker"
  done
  [ $# = 0 ] || rm -f "$@"
}

# Sets `archived_timeline` to the highest one in the stanza, as `status` has last seen it; false unless that
# is above this node's. The repository is not asked, since it may hang.
is_archive_ahead() {
  { read -r archived_timeline <"$STATE/archived_timeline"; } 2>/dev/null || return 1
  find_newest_timeline
  [ "$archived_timeline" -gt "$newest_timeline" ]
}

# Before a promotion, which takes the first number that has no history file. Needs read_control.
# A standby ignores a history without its own timeline, but only once its recovery has begun.
skip_archived_timelines() {
  is_archive_ahead || return 0
  [ "$phase" = starting ] || [ "$control_state" != 'in production' ] || return 0
  while is_running && [ "$phase" = starting ]; do
    read_recovery_point
    case $recovery_point in 'WAL segment'*) break ;; esac
    sleep 0.1
  done
  while [ "$newest_timeline" -lt "$archived_timeline" ]; do
    newest_timeline=$((newest_timeline + 1))
    history_file "$newest_timeline"
    : >"$PGDATA/pg_wal/archive_status/${history_path##*/}.done"
    echo '# unknown' >"$history_path"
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

# run_archive_command FOLDER NAME: for a file in $STATE/FOLDER. Needs archive_command in `configured`.
run_archive_command() (
  cd "$PGDATA" || exit 1
  folder=../${STATE##*/}/$1
  exec 8<"$STATE/$1"
  case $folder in *[!A-Za-z0-9_./-]*) folder=/proc/self/fd/8 ;; esac # %p is not quoted
  expand_archive_command "$configured" "$folder/$2"
  env -u PGOPTIONS -u LC_ALL timeout 10m sh -c "$expanded" </dev/null >>"$LOG" 2>&1 9>&-
)

# Tries each file once, so that one which the archive refuses does not hold up the others.
archive_spool() (
  flock -n 9 || exit 0 # another run is at work
  read_setting archive_command
  [ -n "$configured" ] || exit 1
  for file in "$SPOOL"/????????*; do
    [ -f "$file" ] || continue
    file=${file##*/}
    if run_archive_command "${SPOOL##*/}" "$file"; then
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

# Sets `waiting_history` to the first history file that waits for the server's archiver; false if none does.
find_waiting_history() {
  for waiting_history in "$PGDATA"/pg_wal/archive_status/*.history.ready; do break; done
  [ -e "$waiting_history" ] || return 1
  waiting_history=${waiting_history##*/}
  waiting_history=${waiting_history%.ready}
}

# The archive may have received a history file before `promote` appended its comment. If it compares contents,
# it then refuses the file for ever, and the archiver tries no other. So this offers the first version.
# An archive_library cannot be called; a standby then leaves the file to the primary.
settle_waiting_history() (
  mkdir -p "$STATE/history/archive_status"
  exec 9<"$STATE/history"
  flock -n 9 || exit 0 # another run is at work
  read_setting archive_library
  if [ -n "$configured" ]; then
    [ "$state" != primary ] || exit 0
  else
    read_setting archive_command
    [ -n "$configured" ] || exit 0
    sed '${/^# promoted /d}' "$PGDATA/pg_wal/$waiting_history" >"$STATE/history/$waiting_history" || exit 1
    run_archive_command history "$waiting_history" || exit 1
  fi
  marker=$PGDATA/pg_wal/archive_status/$waiting_history
  mv -f "$marker.ready" "$marker.done"
  if find_server_process archiver; then kill -USR1 "$process"; fi # it would pause for a minute
)
