# shellcheck shell=bash disable=SC2034 # `service` reads the variables
# Which data this node holds. The server forgets its replication offset when it ends, so the file
# koi.state says what that offset means, and keeps it whenever the data cannot change.
#
# A term is one promotion, named EPOCH-COUNT-TAG. COUNT counts promotions within the epoch, and TAG is
# random. A position is "EPOCH COUNT OFFSET". The states are:
#
#   master    promoted in `term`; the offset is that of the process `run_id`
#   standby   in sync with the master of `term`; likewise
#   frozen    takes no data; the files hold exactly `offset` of `term`, also after a restart
#   syncing   has begun to follow `term`; no position
#   unknown   a standby that crashed, or was changed by hand; no position

readonly MANIFEST=appendonlydir/appendonly.aof.manifest

load_state() {
  state=unknown term=0-0-0 offset=0 run_id=-
  [[ ! -s koi.state ]] || read -r state term offset run_id <koi.state
  IFS=- read -r epoch count _ <<<"$term"
}

# save_state STATE TERM OFFSET
save_state() {
  echo "$1 $2 $3 ${info[run_id]:--}" >koi.state.new || fail "Cannot write $REDIS_DATA/koi.state."
  { sync koi.state.new && mv -f koi.state.new koi.state && sync .; } || exit 1
  load_state
}

has_files() {
  [[ -s $MANIFEST || -s appendonly.aof ]]
}

# Settles the state before a server starts.
recover_state() {
  if [[ ! -e koi.state ]]; then
    # With appendonly the server ignores dump.rdb, but it loads the same bytes under this name.
    if ! has_files && [[ -s dump.rdb ]]; then
      cp dump.rdb appendonly.new && sync appendonly.new && mv appendonly.new appendonly.aof || exit 1
    fi
    # Adopted data ranks above an empty node, and below every promotion.
    if has_files; then save_state frozen 0-1-0 0; else save_state frozen 0-0-0 0; fi
  elif ! has_files; then
    save_state frozen 0-0-0 0
  elif [[ $state == master ]]; then
    # The offset is lost, but a master's files hold all that any of its replicas has.
    save_state frozen "$epoch-$((count + 1))-0" 0
  elif [[ $state == standby ]]; then
    save_state unknown "$term" 0
  fi
}

# Whether the offset in `info` describes the data. A replica that has dropped its data for a full
# resynchronisation still shows its old master_repl_offset.
has_live_offset() {
  [[ $run_id == "${info[run_id]}" && ${info[loading]} == 0 ]] || return 1
  [[ $state == master ]] ||
    [[ $state == standby && ${info[slave_repl_offset]-} == "${info[master_repl_offset]}" ]]
}

# freeze [COMMAND...]: runs the commands, stops writes and replication, and records the offset.
# Fails if the server does not confirm that it is detached.
freeze() {
  read_info || return 1
  if [[ ${info[role]} == master && $state != master ]]; then
    save_state unknown "$term" 0
  fi
  # Connected replicas receive the rest of the stream, but none can connect again.
  [[ $state != master ]] || set -- "$@" "ACL SETUSER koi-replica-$term off"
  read_info "$@" "$DETACH" && [[ ${info[master_port]-} == 0 ]] || return 1
  if has_live_offset && is_durable; then
    save_state frozen "$term" "${info[master_repl_offset]}"
  fi
}

# Keeps the present files under set-aside/. The server replaces files and never rewrites them, so hard links
# are enough. Sets `aside` to the new folder.
set_aside() {
  local target
  target=set-aside/$(date -u +%Y%m%dT%H%M%S.%3NZ)-epoch-$epoch
  mkdir -p "$target" && cp koi.state "$target" || exit 1
  cp -al appendonlydir "$target" 2>/dev/null || cp -a --remove-destination appendonlydir "$target" ||
    fail "Cannot set the data aside in $REDIS_DATA/$target."
  sync "$target"/appendonlydir/* "$target/appendonlydir" "$target" set-aside . || exit 1
  aside=$target
}

# Only if the administrator has set a limit.
prune_set_aside() {
  local copies=(set-aside/*-epoch-*)
  [[ ${REDIS_KEEP_ASIDE-} =~ ^[1-9][0-9]*$ ]] || return 0
  while ((${#copies[@]} > REDIS_KEEP_ASIDE)); do
    echo "Deleting $REDIS_DATA/${copies[0]}, because keep_aside is $REDIS_KEEP_ASIDE."
    rm -rf "${copies[0]}"
    copies=("${copies[@]:1}")
  done
}

report_set_aside() {
  local copies=(set-aside/*-epoch-*)
  [[ ! -d ${copies[0]} ]] || echo "KOI_REPORT old data sets in $REDIS_DATA/set-aside: ${#copies[@]}"
}
