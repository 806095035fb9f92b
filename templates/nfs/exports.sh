# shellcheck shell=bash disable=SC2034
# Turns the parameter `export` into mountd's table. The table is koi's own and exportfs never sees it, so
# neither /etc/exports nor `exportfs -r` changes what is served.

PLAIN_OPTIONS=" ro rw sync secure insecure wdelay no_wdelay hide nohide crossmnt nocrossmnt root_squash
  no_root_squash all_squash no_all_squash subtree_check no_subtree_check secure_locks insecure_locks auth_nlm
  no_auth_nlm acl no_acl no_pnfs nordirplus security_label "

# Sets export_lines, in the order given, and threads.
read_settings() {
  local line
  export_lines=() threads=16
  while IFS= read -r line; do
    if [[ $line =~ ^export\.([1-9][0-9]{0,5})=(.*)$ ]]; then
      export_lines[BASH_REMATCH[1]]=${BASH_REMATCH[2]}
    elif [[ $line =~ ^threads=([1-9][0-9]{0,3})$ ]]; then
      threads=${BASH_REMATCH[1]}
    elif [[ -n $line ]]; then
      fail "settings: expected threads, or export.1, export.2 and so on, found '$line'"
    fi
  done <<<"${KOI_SETTINGS:-}"
  ((${#export_lines[@]})) || fail "export: at least one is needed"
}

bad_export() {
  fail "export '$line': $*"
}

# Sets fsid if the options have one.
check_options() {
  local option options
  IFS=, read -r -a options <<<"$1"
  for option in "${options[@]}"; do
    if [[ $option == async ]]; then
      bad_export "async acknowledges writes that are not on the disk, and a failover would lose them"
    elif [[ $option =~ ^fsid=(root|0|[1-9][0-9]{0,8}|([0-9a-fA-F][:-]?){32})$ ]]; then
      fsid=${BASH_REMATCH[1]/root/0}
    elif [[ $option =~ ^(pnfs|mp|mountpoint|refer|replicas|reexport|xprtsec)(=|$)|^sec=.*krb5 ]]; then
      bad_export "this template does not support the option $option"
    elif ! [[ $option =~ ^(anon[ug]id=-?[0-9]{1,10}|sec=(sys|none)(:sys|:none)?)$ ]]; then
      [[ $PLAIN_OPTIONS == *" $option"[[:space:]]* && -n $option ]] ||
        bad_export "unknown option or wrong value: '$option'; see man exports"
    fi
  done
}

check_client() {
  local bits=32 byte='(25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])'
  local ipv4="($byte\\.){3}$byte" name='^@?[][A-Za-z0-9*?][][A-Za-z0-9*?._-]*$'
  if [[ $1 =~ ^($ipv4|[0-9a-fA-F]*:[0-9a-fA-F:]+)(/([0-9]{1,3}))?$ ]]; then
    [[ $1 != *:* ]] || bits=128
    ((10#0${BASH_REMATCH[-1]} <= bits)) && return 0
  elif [[ $1 =~ ^$ipv4/$ipv4$ ]]; then
    return 0
  elif [[ $1 =~ $name && $1 =~ [A-Za-z*?] ]]; then
    [[ $1 == *[@*?[]* ]] || export_hosts+=("$1")
    return 0
  fi
  bad_export "expected a host, a network such as 192.0.2.0/24, or *, found '$1'"
}

# Sets path and clients.
split_export() {
  # mountd splits at a tab too, and would read what follows as clients and options that nobody has checked.
  [[ $line != *[[:cntrl:]]* ]] ||
    fail "export ${line@Q}: it holds a tab or another control character. Separate its parts with spaces"
  [[ $line =~ ^\ *(\"([^\"]*)\"|([^\"\ ]+))\ +([^\ ].*)$ ]] ||
    bad_export "expected a folder and its clients, such as '$NFS_DIRECTORY/share 192.0.2.0/24(rw)'"
  path=${BASH_REMATCH[2]}${BASH_REMATCH[3]}
  read -r -a clients <<<"${BASH_REMATCH[4]}"
  path=${path//\\040/ }
  path=${path%/}
  [[ $path != *[\\#]* && $path/ != *//* && $path/ != */./* && $path/ != */../* ]] ||
    bad_export "the path must not hold \\, #, //, . or .."
  [[ $path == "$NFS_DIRECTORY"/?* ]] ||
    bad_export "the folder must be below $NFS_DIRECTORY, such as $NFS_DIRECTORY/share. The top of that" \
      "file system holds the clients' records, which they must not reach"
  [[ $path/ != "$RECORDS"/* ]] || bad_export "$RECORDS holds the clients' records"
}

# A file handle names its export by fsid. The default depends on the device and may differ between nodes.
assign_fsid() {
  if [[ -z $fsid ]]; then
    fsid=$(printf %s "$path" | md5sum) || exit 1
    fsid=${fsid%% *}
  fi
  [[ ${fsid_paths[$fsid]:-$path} == "$path" ]] || bad_export "${fsid_paths[$fsid]} has fsid=$fsid too"
  fsid_paths[$fsid]=$path
}

# Sets export_table, with the lines for each folder, and export_hosts, the clients that need DNS.
parse_exports() {
  local line path clients client defaults options fsid
  local -A fsid_paths=() seen=()
  declare -gA export_table=()
  export_hosts=()
  read_settings
  for line in "${export_lines[@]}"; do
    split_export
    defaults=
    if [[ ${clients[0]} == -* ]]; then
      defaults=${clients[0]#-} clients=("${clients[@]:1}")
    fi
    ((${#clients[@]})) || bad_export "it names no client; * stands for all"
    for client in "${clients[@]}"; do
      [[ $client != \(* ]] ||
        bad_export "$client would apply to every host. Write no space between a client and its options"
      [[ $client =~ ^([^\(\)]+)(\(([^\(\)]*)\))?$ ]] ||
        bad_export "expected CLIENT(OPTIONS), found '$client'"
      client=${BASH_REMATCH[1]} options=$defaults,${BASH_REMATCH[3]} fsid=
      options=${options#,}
      options=${options%,}
      check_client "$client"
      check_options "$options"
      [[ -z ${seen[$path $client]:-} ]] || bad_export "$path is exported to $client twice"
      seen[$path $client]=1
      assign_fsid
      # With `mountpoint`, mountd leaves requests unanswered while the file system is not mounted.
      options=sync,no_subtree_check,fsid=$fsid,mountpoint=${NFS_DIRECTORY// /\\040}${options:+,$options}
      ((${#client} + ${#options} < 500)) || bad_export "mountd reads 500 characters for each client at most"
      export_table[$path]+="${path// /\\040} $client($options)"$'\n'
    done
  done
}

# Makes the missing folders. One that cannot be exported is left out, and unusable_exports says why.
# A client can replace a folder inside its export with a link, which must not export the link's target.
make_export_folders() {
  local path error
  unusable_exports=
  for path in "${!export_table[@]}"; do
    if [[ $(readlink -m "$path") != "$path" ]]; then
      error="it passes a symbolic link"
    elif [[ -d $path ]] || error=$(enter_folder "$path" 2>&1 && sync . 2>&1); then
      continue
    fi
    unusable_exports+="${unusable_exports:+; }$path is not exported: ${error##*: }"
    unset 'export_table[$path]'
  done
}

flush_export_caches() {
  local cache
  for cache in auth.unix.ip auth.unix.gid nfsd.fh nfsd.export; do
    [[ ! -e /proc/net/rpc/$cache/flush ]] || echo 1 >"/proc/net/rpc/$cache/flush" || return 1
  done
}

# mountd reads the table again when its inode has changed.
install_exports() {
  printf %s "${export_table[@]}" >"$RUN/etab.new" && mv -f "$RUN/etab.new" "$RUN/etab" &&
    printf %s "$unusable_exports" >"$RUN/unusable" && printf %s "$KOI_SETTINGS" >"$RUN/settings" &&
    flush_export_caches
}
