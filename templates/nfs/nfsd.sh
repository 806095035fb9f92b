# shellcheck shell=bash disable=SC2154
# The kernel's server, and the daemons that it asks about exports and NFSv4 clients.

serves() {
  local versions=" ${NFS_VERSIONS//,/ } "
  [[ $versions == *" $1 "* || ($1 == 4.[12] && $versions == *" 4 "*) ]]
}

serves_v3() {
  serves 3
}

# Sets running_threads. A server that has sockets but no thread yet counts too.
nfsd_exists() {
  running_threads=0
  [[ -e $NFSD/threads ]] || return 1
  read -r running_threads <"$NFSD/threads" || fail "Cannot read $NFSD/threads."
  ((running_threads > 0)) || read -r _ <"$NFSD/portlist"
}

# Whenever the number of threads is set, the kernel takes the caller's host name as the server's owner and
# scope. A client that sees another scope after a failover gives up its locks.
rpc_nfsd() {
  local scope
  read -r scope <"$RUN/scope" || return 1
  # shellcheck disable=SC2016
  unshare --uts /bin/sh -c 'echo "$0" >/proc/sys/kernel/hostname && exec rpc.nfsd "$@"' "$scope" "$@"
}

# Sets pipefs.
mount_control_files() {
  [[ -e $NFSD/threads ]] || modprobe --quiet nfsd
  [[ -e $NFSD/threads ]] || mount -t nfsd nfsd "$NFSD" || fail "Cannot mount $NFSD."
  pipefs=/run/rpc_pipefs
  [[ -d $pipefs/nfsd ]] || { mkdir -p "$pipefs" && mount -t rpc_pipefs sunrpc "$pipefs"; } ||
    fail "Cannot mount $pipefs."
}

# In the foreground mountd logs every mount twice, to the system log too.
quiet_mountd() {
  exec rpc.mountd "$@" 2>/dev/null
}

start_mountd() {
  local versions=(--no-nfs-version 3)
  ! serves_v3 || versions=(--nfs-version 3)
  : >"$RUN/rmtab"
  start_daemon rpc.mountd quiet_mountd --foreground --state-directory-path "$RUN" \
    --no-nfs-version 2 --nfs-version 4 "${versions[@]}"
  # While nobody has this file open, the kernel answers that file handles are stale.
  await_daemon rpc.mountd daemon_has_open rpc.mountd /proc/net/rpc/nfsd.fh/channel
}

start_nfsdcld() {
  start_daemon nfsdcld nfsdcld --foreground --pipefsdir "$pipefs" --storagedir "$RECORDS/v4"
  await_daemon nfsdcld watches_for_pipe "$daemon_pid"
}

watches_for_pipe() {
  grep -qs '^inotify' "/proc/$1/fdinfo/"*
}

start_nfsd() {
  local version versions=()
  for version in 3 4.0 4.1 4.2; do
    if serves "$version"; then
      versions=(--nfs-version "$version" "${versions[@]}")
    else
      versions+=(--no-nfs-version "$version")
    fi
  done
  # A client reconnects from the same port. What is left here of its earlier connection would ignore its
  # segments for a minute, where a reset makes it reconnect at once.
  ss --kill --tcp --numeric state connected sport = :2049 >/dev/null
  for _ in 1 2 3; do
    rpc_nfsd --port 2049 --tcp --no-udp "${versions[@]}" --lease-time "$NFS_LEASE_SECONDS" \
      --grace-time "$NFS_GRACE_SECONDS" "$threads" || fail "nfsd did not start; see dmesg. $(port_owner 2049)"
    # The kernel waits a second for nfsdcld, and then goes on without the clients' records.
    daemon_has_open nfsdcld "$pipefs/nfsd/cld" && return 0
    stop_nfsd
  done
  fail "nfsd cannot use the clients' records in $RECORDS/v4. $(tail -n 3 "$RUN/nfsdcld.log")"
}

# Returns when the last request has ended. Writing 0 to a stopped server would start it for a moment.
stop_nfsd() {
  nfsd_exists || return 0
  rpc_nfsd 0 || echo 0 >"$NFSD/threads"
  ! nfsd_exists || fail "nfsd still has $running_threads threads; see dmesg."
}

# Calls the procedure NULL. 0: answered; 1: refused; 2: no answer in time.
# While all threads wait for the disk, none accepts connections, and then connecting can block too.
ask_nfsd() {
  local version='\x04'
  ! serves_v3 || version='\x03'
  timeout --foreground 10 bash -c "$(declare -f call_null); call_null '$version'" ||
    return $(($? == 124 ? 2 : 1))
}

# call_null VERSION
call_null() {
  local LC_ALL=C version=$1 zero='\0\0\0' reply
  { exec 3<>/dev/tcp/127.0.0.1/2049; } 2>/dev/null || exit 1
  # Length, id, call, RPC version, program, its version, procedure, empty credentials and verifier.
  printf %b '\x80\0\0\x28' 'koi!' "$zero\0" "$zero\x02" '\0\x01\x86\xa3' "$zero$version" \
    "$zero\0"{,,,,} >&3
  # `read` drops the zeros. Only a success has this length.
  read -r -N 6 reply <&3 || exit 1
  [[ $reply == $'\x80\x18koi!' ]]
}
