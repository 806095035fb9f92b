# shellcheck shell=bash disable=SC2154
# Finds what keeps this node from serving NFS. Each function prints the cause, and fails if there is none.

FREE_UNITS="systemctl disable --now nfs-server nfsdcld"

missing_module() {
  [[ -e $NFSD/threads || $(</proc/filesystems) == *$'\t'nfsd* ]] && return 1
  modinfo nfsd >/dev/null 2>&1 && return 1
  echo "The kernel has no module nfsd. Boot one that has, such as Debian's standard kernel."
}

other_owner() {
  read_owner && [[ $owner != "$THIS_SERVICE" ]] &&
    echo "The service $owner runs this node's NFS server, and the kernel has only one."
}

free_units_command() {
  if serves_v3; then
    echo "$FREE_UNITS rpc-statd"
  else
    echo "$FREE_UNITS"
  fi
}

foreign_server() {
  nfsd_exists || return 1
  if [[ -s /var/lib/nfs/etab ]]; then
    echo "An NFS server that is not koi's runs, and has exports (see: exportfs -v). The kernel has only" \
      "one. When no client needs it any more, run: $(free_units_command)"
  else
    echo "An NFS server that is not koi's runs. koi starts it itself, so run: $(free_units_command)"
  fi
}

# A second mountd or nfsdcld would answer some of the kernel's requests, from other data.
foreign_daemon() {
  local path pid name names=(-e rpc.mountd -e nfsv4.exportd -e nfsdcld)
  ! serves_v3 || names+=(-e rpc.statd)
  while IFS=: read -r path name; do
    pid=${path//[!0-9]/}
    [[ /proc/$pid/ns/net -ef /proc/self/ns/net ]] || continue
    read_process "$pid" || continue
    daemon_runs "$name" && [[ $daemon_pid == "$process_group" ]] && continue
    echo "$name (pid $pid) runs, and is not koi's. koi starts it itself, so run: $(free_units_command)"
    return 0
  done < <(grep -sHxF "${names[@]}" /proc/[0-9]*/comm)
  return 1
}

# Such a mount shares lockd and statd with the server. lockd then begins no grace period when the server
# starts, and keeps the clients' files open when it stops.
locking_v3_mount() {
  local target type options
  serves_v3 || return 1
  while read -r _ target type options _; do
    if [[ $type == nfs && ,$options, != *,local_lock=all,* ]]; then
      echo "$target is an NFSv3 mount with locks, which NFSv3 service on this node excludes." \
        "Mount it with vers=4 or nolock, or give the service versions=4."
      return 0
    fi
  done </proc/self/mounts
  return 1
}

missing_rpcbind() {
  serves_v3 && ! { : <>/dev/tcp/127.0.0.1/111; } 2>/dev/null &&
    echo "NFSv3 needs rpcbind, which does not run. Run: systemctl enable --now rpcbind"
}

obstacle() {
  missing_module || other_owner || locking_v3_mount || foreign_server || foreign_daemon || missing_rpcbind
}

# sets_key SECTION KEY CONSEQUENCE
sets_key() {
  [[ -n $(nfsconf --get "$1" "$2") ]] && echo "/etc/nfs.conf sets $2 in [$1], so $3. Remove that line."
}

# The programs read nfs.conf, and not every version has options that override these keys.
harmful_configuration() {
  sets_key exports rootdir "other folders would be exported" ||
    sets_key nfsd host "the server might not listen on the virtual IP" ||
    sets_key nfsd scope "NFSv4 clients might lose their locks" ||
    { serves_v3 && sets_key sm-notify outgoing-addr "NFSv3 clients would lose their locks"; }
}
