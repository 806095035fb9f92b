# shellcheck shell=bash disable=SC2034,SC2154 # shared with `service`
# Which data this node holds. The server forgets its replication offset when it ends, so the file
# koi.state says what that offset means, and keeps it whenever the data cannot change.
#
# A term is one promotion, named EPOCH-COUNT-TAG. COUNT counts promotions within the epoch. TAG is 12 random
# hexadecimal digits, and a crash mark if there is one. A position is "EPOCH COUNT OFFSET". The states are:
#
#   master    promoted in `term`; the offset is that of the process `run_id`
#   standby   in sync with the master of `term`; likewise
#   frozen    takes no data; the files hold `offset` of `term`, also after a restart
#   syncing   has begun to follow `term`; no position, unless koi.before shows that no data has arrived
#   unknown   a standby that crashed, or a server that was changed by hand; no position

# A refresh replaces the files one by one, so this one must also work with the `service` of earlier releases.
# shellcheck source-path=SCRIPTDIR
. ./aof.sh || exit 126

# Adopted or damaged data ranks above an empty node, and below every promotion.
readonly EMPTY_TERM=0-0-0 UNRANKED_TERM=0-1-0

# In place of `run_id`: the files of a crashed master hold `offset`, and an unknown number of later writes.
readonly CRASHED=crashed

# How many old data sets are kept if keep_aside is not set.
readonly DEFAULT_KEEP_ASIDE=3

load_state() {
  state=unknown term=$EMPTY_TERM offset=0 run_id=-
  [[ ! -s koi.state ]] || read -r state term offset run_id <koi.state
  IFS=- read -r epoch count _ <<<"$term"
}

# save_state STATE TERM OFFSET [FILE]: FILE is synced with it.
save_state() {
  local line="$1 $2 $3 ${info[run_id]:--}"
  if { echo "$line" >koi.state.new; } 2>/dev/null; then
    { sync koi.state.new "${@:4}" && mv -f koi.state.new koi.state && sync .; } || exit 1
  else
    # The disk is full. The line lies in one sector, which is written whole or not at all.
    { [[ -s koi.state ]] && echo "$line" 1<>koi.state && sync koi.state "${@:4}"; } ||
      fail "Cannot write $REDIS_DATA/koi.state."
  fi
  load_state
  load_record
}

# A crashed master ranks above a replica at the same offset.
print_frozen_position() {
  if [[ $run_id == "$CRASHED" ]]; then echo "$epoch $count $offset 1"; else echo "$epoch $count $offset"; fi
}

# crash_mark TERM: the position from which a crashed master was last promoted in the history of this term.
# Its numbers are joined by f, because earlier releases accept only hexadecimal digits in a tag.
crash_mark() {
  local tag=${1##*-}
  echo "${tag:12}"
}

# Each promotion passes the mark on, because a replica may return only after further ones.
next_crash_mark() {
  if [[ $run_id == "$CRASHED" ]]; then echo "${epoch}f${count}f$offset"; else crash_mark "$term"; fi
}

# The data is no longer that of its term. Without the term's tag, `follow` sets it aside.
save_changed_by_hand() {
  save_state unknown "$epoch-$count-0" 0
}

# Settles the state before a server starts.
recover_state() {
  rm -f appendonlydir/temp-appendonly.aof.incr
  inspect_files
  if [[ ! -e koi.state ]]; then
    adopt_files
  elif [[ $files == missing && ! -s appendonly.aof ]]; then
    # The server would refuse to start, or without a manifest overwrite what is left.
    if compgen -G 'appendonlydir/*' >/dev/null; then
      set_aside damaged
      echo "Append-only files are missing, so the server starts empty. The rest is in $REDIS_DATA/$aside."
    fi
    save_state frozen "$EMPTY_TERM" 0
    rm -f appendonlydir/*
  elif [[ $files == short && ($state == master || $state == frozen) ]]; then
    echo "The files in $REDIS_DATA/appendonlydir lack writes that the server had."
    save_state frozen "$UNRANKED_TERM" 0
  elif [[ $state == master ]]; then
    # Nothing proves that the files hold the writes after the record, so a replica that is ahead must outrank
    # them. That is also so if koi has killed the server: appendonly may have been turned off just before.
    info[run_id]=$CRASHED
    save_state frozen "$term" "${record[offset]:-0}"
    info=()
  elif [[ $state == standby ]]; then
    if [[ $files == short && ${record[size]} != "$UNSAVED" ]]; then
      save_state frozen "$UNRANKED_TERM" 0
    else
      save_state unknown "$term" 0
    fi
  elif [[ $state == frozen ]] && has_grown; then
    echo "Another server has written to $REDIS_DATA/appendonlydir, so this replica's position is unknown."
    save_changed_by_hand
  elif [[ $state == frozen && ${record[state]-} == frozen ]]; then
    return 0
  fi
  # The server may now cut off a torn last command. `start` makes a new record afterwards.
  rm -f koi.aof koi.killed # only koi 0.5.0 writes the latter
  sync .
}

adopt_files() {
  # With appendonly the server ignores dump.rdb, but it loads the same bytes under this name.
  if ! has_files && [[ -s dump.rdb ]]; then
    cp dump.rdb appendonly.new && sync appendonly.new && mv appendonly.new appendonly.aof || exit 1
  fi
  if has_files; then save_state frozen "$UNRANKED_TERM" 0; else save_state frozen "$EMPTY_TERM" 0; fi
}

# Whether the server that answers is the one that `start` launched.
is_our_server() {
  [[ $state != master && $state != standby || $run_id == "${info[run_id]}" ]] &&
    has_marker "${info[process_id]}"
}

# Whether the server has taken data from elsewhere, or was promoted, without koi.
has_other_history() {
  [[ $state != frozen || ${info[master_port]-} == 0 ]] || return 0
  [[ $state == master || $state == standby ]] && [[ $run_id == "${info[run_id]}" ]] || return 1
  [[ $state != master || ${info[loading]} == 0 ]] || return 0
  [[ ${record[replid]:--} != - && ${record[replid]} != "${info[master_replid]}" ]] && ! continues_history
}

# A master that was a replica for a moment and took no data, as in an aborted FAILOVER, goes on under a new
# replication id. Its replicas take that id from it, and all of them name the former one as their second.
continues_history() {
  [[ $run_id == "${info[run_id]}" && ${record[replid]:--} == "${info[master_replid2]}" ]] || return 1
  case $state in
    master) [[ ${info[role]} == master ]] ;;
    standby) [[ ${info[master_link_status]-} == up && ${info[master_host]} == "${record[source]}" ]] ;;
    *) return 1 ;;
  esac
}

record_replication_id() {
  continues_history || return 0
  record[replid]=${info[master_replid]}
  last_seq=${record[seq]} save_record "${record[state]}" "${record[offset]}" "${record[size]}"
}

# Whether the offset in `info` describes the data. A replica that has dropped its data for a full
# resynchronisation still shows its old master_repl_offset.
has_live_offset() {
  [[ $run_id == "${info[run_id]}" && ${info[loading]} == 0 ]] && ! has_other_history || return 1
  [[ $state == master ]] ||
    [[ $state == standby && ${info[slave_repl_offset]-} == "${info[master_repl_offset]}" ]]
}

# freeze [COMMAND...]: runs the commands, stops writes and replication, and records the offset.
# Fails if the server does not confirm that it is detached.
freeze() {
  load_record
  read_info 'CONFIG GET replica-read-only' || return 1
  record_replication_id
  if [[ ${info[role]} != master && $answer == *only$'\n'no* ]]; then
    save_changed_by_hand
    # Clients may have written here. Only a new replication id makes the next synchronisation a full one.
    set -- "$@" 'REPLICAOF NO ONE'
  elif has_other_history || [[ $state != master && ${info[role]} == master ]]; then
    save_changed_by_hand
  fi
  # Connected replicas receive the rest of the stream, but none can connect again.
  [[ $state != master ]] || set -- "$@" "ACL SETUSER koi-replica-$term off"
  read_info "$@" 'CONFIG SET replica-read-only yes' "$DETACH" && [[ ${info[master_port]-} == 0 ]] || return 1
  inspect_files
  [[ $state != syncing ]] || restore_if_untouched
  has_live_offset || return 0
  record_unsaved
  is_durable || return 0
  save_record frozen "${info[master_repl_offset]}" "$last_size"
  save_state frozen "$term" "${info[master_repl_offset]}" ${record[state]:+koi.aof}
}

# What changes when a synchronisation gives the server any data. Needs read_info and inspect_files.
print_data_marks() {
  echo "${info[run_id]} ${info[master_replid]} ${info[master_repl_offset]} $last_seq $last_size"
}

# A frozen replica's data stays as it is until a full copy has arrived, and so does its position.
remember_frozen_state() {
  [[ $state != syncing ]] || return 0
  rm -f koi.before
  inspect_files
  if [[ $state == frozen && ${info[master_port]-} == 0 && $files == whole ]] && ! has_grown; then
    { print_data_marks && echo "$term $offset $run_id"; } 2>/dev/null >koi.before || rm -f koi.before
  fi
}

restore_if_untouched() {
  local marks old_term old_offset old_run_id live_run_id=${info[run_id]}
  [[ -s koi.before ]] && { read -r marks && read -r old_term old_offset old_run_id; } <koi.before || return 0
  [[ $marks == "$(print_data_marks)" ]] && is_durable || return 0
  info[run_id]=$old_run_id
  save_state frozen "$old_term" "$old_offset"
  info[run_id]=$live_run_id
}

# Whether a crashed master was promoted since this node last followed, and may have lacked writes that are
# here. koi takes such a promotion for one without loss, so KOI_KEEP_DATA does not cover it.
may_be_ahead_of_crash() {
  local mark
  mark=$(crash_mark "${master_term-}")
  [[ -n $mark && $mark != "$(crash_mark "$term")" ]] || return 1
  [[ $state != frozen || ${mark%f*} != "${epoch}f$count" ]] || ((offset > ${mark##*f}))
}

# Whether the master is known to have every confirmed write of this node. That is not so for adopted data,
# for data that was changed by hand, and after a promotion that may have lost writes.
is_redundant() {
  [[ ${KOI_KEEP_DATA-} != 1 && $term != "$UNRANKED_TERM" && ($state != unknown || $term != *-0) ]] &&
    ! may_be_ahead_of_crash
}

# set_aside [damaged]: keeps the present files under set-aside/. The server replaces files and never rewrites
# them, so hard links are enough. Sets `aside` to the new folder.
set_aside() {
  local target
  target=set-aside/$(date -u +%Y%m%dT%H%M%S.%3NZ)-epoch-$epoch
  { mkdir -p "$target" && cp koi.state "$target"; } ||
    fail "Cannot set the data aside in $REDIS_DATA/$target."
  cp -al appendonlydir "$target" 2>/dev/null || cp -a --remove-destination appendonlydir "$target" ||
    fail "Cannot set the data aside in $REDIS_DATA/$target."
  if [[ ${1-} != damaged ]] && is_redundant; then : >"$target/expires"; fi
  sync "$target"/appendonlydir/* "$target/appendonlydir" "$target" set-aside . || exit 1
  aside=$target
}

# delete_copy COPY: fails if it is in use.
delete_copy() {
  local use
  if use=$(folder_user "$1"); then
    echo "$REDIS_DATA/$1 is not deleted, because $use" >&2
    return 1
  fi
  rm -rf "$1"
}

# Only after a complete synchronisation. Only the sets with a file `expires` count.
prune_set_aside() {
  local copies=(set-aside/*-epoch-*/expires) keep=${REDIS_KEEP_ASIDE-}
  [[ $keep =~ ^[1-9][0-9]*$ ]] || keep=$DEFAULT_KEEP_ASIDE
  copies=("${copies[@]%/expires}")
  while ((${#copies[@]} > keep)); do
    delete_copy "${copies[0]}" && echo "Deleted $REDIS_DATA/${copies[0]}, because keep_aside is $keep."
    copies=("${copies[@]:1}")
  done
}

report_set_aside() {
  local copies=(set-aside/*-epoch-*) copy keyword
  [[ -d ${copies[0]} ]] || return 0
  for copy in "${copies[@]}"; do
    if [[ -e $copy/expires ]]; then keyword=KOI_SET_ASIDE; else keyword=KOI_SOLE_COPY; fi
    echo "$keyword $REDIS_DATA/$copy"
  done
  summary=${summary:-"old data sets in $REDIS_DATA/set-aside: ${#copies[@]}"}
}
