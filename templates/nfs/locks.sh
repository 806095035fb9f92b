# shellcheck shell=bash disable=SC2154
# Recovery of NFSv3 locks. statd records each client that locks in v3/sm. A new master moves the records to
# v3/sm.bak, and tells those clients to reclaim their locks.

# The metric with which koi marks the addresses of vip services.
VIP_METRIC=7040873

# Prints those of the server's addresses that this node has now.
present_addresses() {
  local address rest wanted=${NFS_ADDRESSES:-}
  ip -oneline address show | while read -r _ _ _ address rest; do
    address=${address%/*}
    if [[ -z $wanted ]]; then
      [[ " $rest " != *" metric $VIP_METRIC "* ]] || echo "$address"
    elif [[ " ${wanted//,/ } " == *" $address "* ]]; then
      echo "$address"
    fi
  done
}

has_files() {
  compgen -G "$1/*" >/dev/null
}

# A client ignores a notification with the state number that it knows. The number is odd, in four bytes.
advance_state_number() {
  local number=0 bytes
  [[ ! -s v3/state ]] || number=$(od -An -N4 -td4 v3/state) || return 1
  number=$(((number | 1) + 2))
  printf -v bytes '\\x%02x' $((number & 255)) $((number >> 8 & 255)) $((number >> 16 & 255)) \
    $((number >> 24 & 127))
  printf %b "$bytes" | dd of=v3/state oflag=nofollow conv=notrunc,fsync status=none
}

# In the records' folder. This comes before lockd starts, because it has each client recorded only once.
retire_lock_records() {
  mkdir -p v3/sm v3/sm.bak && chmod 700 v3 || return 1
  ! has_files v3/sm || mv -f v3/sm/* v3/sm.bak || return 1
  advance_state_number
}

statd_user() {
  stat -c %u /var/lib/nfs/sm 2>/dev/null || stat -c %u /var/lib/nfs/statd/sm 2>/dev/null # Debian, RHEL
}

# statd runs as the owner of its folder `sm`. The distribution's user has another number on each node.
give_records_to_statd() {
  local user
  user=$(statd_user) || user=0
  echo "$user" >"$RUN/statd.user" && chown -hR "$user" v3
}

# While statd runs, its user can replace any of its records by a link.
as_statd() {
  setpriv --reuid "$(<"$RUN/statd.user")" --regid 65534 --clear-groups "$@"
}

statd_answers() {
  rpcinfo -T tcp 127.0.0.1 100024 1 >/dev/null 2>&1
}

# enter_statd_folder FOLDER: for a daemon, which the owner of the directory then cannot lead elsewhere.
enter_statd_folder() {
  { enter_folder "$1" && [[ -O .. ]]; } || fail "$1 was replaced by another user."
}

# statd refuses a relative path.
run_statd() {
  enter_statd_folder "$1"
  exec rpc.statd --foreground --no-notify --state-directory-path /proc/self/cwd/.
}

# start_statd FOLDER
start_statd() {
  start_daemon rpc.statd run_statd "$1"
  await_daemon rpc.statd statd_answers
}

lockd_in_grace() {
  local ended
  { read -r ended </proc/fs/lockd/nlm_end_grace; } 2>/dev/null && [[ $ended == N ]]
}

# Without statd a reclaim fails, and the client does not repeat it. The records may go then, because no new
# lock is granted, and every holder is in sm.bak until the notifier sees the grace period's end.
statd_must_outlast_lockd() {
  lockd_in_grace && daemon_runs rpc.statd && ! is_suspended "$daemon_pid"
}

# When lockd stops, it has statd delete the records. So statd goes first, by SIGKILL: while its port is
# still registered lockd's calls fail at once, and otherwise each waits for minutes. After a SIGTERM, which
# empties the pid file, a statd without records registers a port again.
stop_statd() {
  if [[ -e $RUN/rpc.statd.process && ! -s /run/rpc.statd.pid ]] && nfsd_exists; then
    kill_daemons rpc.statd
    mkdir -p "$RUN/empty/sm" && (start_statd "$RUN/empty")
  fi
  kill_daemons rpc.statd
}

# A client finds its mount by the sender's name, which sm-notify takes from the last field of a record.
# It gets copies, because it deletes them, and another failover may come before the client has reclaimed.
notify_for() {
  local folder=$RUN/notify-$1 record
  mkdir -p "$folder/sm" "$folder/sm.bak" && as_statd cat state >"$folder/state" || return 1
  for record in sm.bak/*; do
    as_statd sed "s/ [^ ]*\$/ $1/" "$record" >"$folder/sm.bak/${record##*/}" || return 1
  done
  chown -R "$(<"$RUN/statd.user")" "$folder" || return 1
  sm-notify -d -n -P "$folder" &
}

# The addresses come up after this service is promoted, and a client reclaims as soon as it is told.
notify_clients() {
  local address notified=''
  enter_statd_folder "$RECORDS/v3"
  while lockd_in_grace; do
    for address in $(present_addresses); do
      [[ "$notified " == *" $address "* ]] || { notify_for "$address" && notified+=" $address"; }
    done
    sleep 1
  done
  if [[ -n $notified ]]; then
    as_statd rm -f sm.bak/*
  else
    : >"$RUN/unnotified"
  fi
  wait
}

begin_lock_recovery() {
  if has_files "$RECORDS/v3/sm.bak"; then
    start_daemon notifier notify_clients
  else
    echo Y >/proc/fs/lockd/nlm_end_grace # it would also hold up NFSv4 locks
  fi
}

# For a lockd that outlives the server, because the node has mounted with NFSv3 meanwhile. The file
# unlock_filesystem is not safe: it revokes NFSv4 locks, and crashes some kernels once nfsd has stopped.
release_v3_locks() {
  local address known=
  [[ ! -e $RUN/addresses ]] || known=$(<"$RUN/addresses")
  for address in $known $(present_addresses); do
    echo "$address" >"$NFSD/unlock_ip"
  done
}
