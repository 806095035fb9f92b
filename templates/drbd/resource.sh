# shellcheck shell=bash disable=SC2034 # the other files use its variables
# The DRBD resource: its configuration file, its state in the kernel, and koi's record of it.

readonly resource=koi-$KOI_GROUP-$KOI_SERVICE device=/dev/drbd$DRBD_MINOR
readonly resource_file=/etc/drbd.d/$resource.res
readonly record_file=/var/lib/koi-drbd/$KOI_GROUP/$KOI_SERVICE

# While it exists, the fence-peer handler lets the master write without its peer.
readonly alone_file=/run/koi-disks/drbd$DRBD_MINOR.alone
readonly split_brain_file=/run/koi-disks/drbd$DRBD_MINOR.split-brain
# koi-guard runs it in a cut. 147 is DRBD's major number.
readonly cut_hook=/run/koi-disks/147:$DRBD_MINOR.cut

readonly NO_UUID=0000000000000000 NEW_UUID=0000000000000004

# Beside other I/O, DRBD slows a resynchronisation down to this rate. Its own default is 250 KiB/s.
readonly MIN_RESYNC_RATE=$((DRBD_RESYNC_RATE * 1024 / 3))k
# A peer whose disk has not finished a write within so many time-outs is disconnected.
readonly KO_COUNT=2

# Sets peer, own_address and peer_address.
read_addresses() {
  local entry entries form='^([A-Za-z0-9_.-]+)=([0-9.]+|[0-9A-Fa-f:]+)$'
  peer='' own_address='' peer_address=''
  IFS=', ' read -r -a entries <<<"$DRBD_ADDRESSES"
  ((${#entries[@]} == 2)) ||
    fail "addresses: expected two nodes, as in 'a=10.0.0.1, b=10.0.0.2', found '$DRBD_ADDRESSES'"
  for entry in "${entries[@]}"; do
    [[ $entry =~ $form ]] || fail "addresses: expected NODE=IP-ADDRESS, found '$entry'"
    if [[ ${BASH_REMATCH[1]} == "$KOI_NODE" ]]; then
      own_address=${BASH_REMATCH[2]}
    else
      peer=${BASH_REMATCH[1]} peer_address=${BASH_REMATCH[2]}
    fi
  done
  [[ -n $own_address ]] ||
    fail "addresses: $KOI_NODE runs the group $KOI_GROUP, but is not in '$DRBD_ADDRESSES'." \
      "DRBD mirrors between two nodes: list them in the group's runners."
  [[ -n $peer && $peer_address != "$own_address" ]] ||
    fail "addresses: expected two different nodes and addresses, found '$DRBD_ADDRESSES'"
}

endpoint() {
  if [[ $1 == *:* ]]; then echo "ipv6 [$1]:$DRBD_PORT"; else echo "ipv4 $1:$DRBD_PORT"; fi
}

# print_resource SECRET. It names every option on which the data depends, so that `common` cannot change one.
print_resource() {
  local metadata=internal
  [[ -z ${DRBD_METADATA-} ]] || metadata=\"$DRBD_METADATA\"
  cat <<END
# koi writes this file each time that it starts the service $KOI_SERVICE of the group $KOI_GROUP.
resource "$resource" {
  device minor $DRBD_MINOR;
  disk "$DRBD_DISK";
  meta-disk $metadata;
  options { on-no-data-accessible io-error; }
  disk {
    fencing resource-and-stonith;
    on-io-error detach;
    disk-flushes yes;
    md-flushes yes;
    c-max-rate ${DRBD_RESYNC_RATE}M;
    c-min-rate $MIN_RESYNC_RATE;
    c-fill-target 1M;
  }
  net {
    protocol C;
    allow-two-primaries no;
    on-congestion block;
    after-sb-0pri disconnect;
    after-sb-1pri disconnect;
    after-sb-2pri disconnect;
    rr-conflict disconnect;
    cram-hmac-alg sha256;
    shared-secret "$1";
    connect-int $DRBD_PEER_TIMEOUT;
    ping-int $DRBD_PEER_TIMEOUT;
    ping-timeout $((DRBD_PEER_TIMEOUT * 10));
    timeout $((DRBD_PEER_TIMEOUT * 20));
    ko-count $KO_COUNT;
  }
  handlers {
    fence-peer "test -e $alone_file && exit 4; exit 1";
    split-brain "touch $split_brain_file";
    after-resync-target "true";
  }
  on "$HOSTNAME" { address $(endpoint "$own_address"); }
  on "peer-of-$HOSTNAME" { address $(endpoint "$peer_address"); }
}
END
}

write_resource_file() {
  local secret
  secret=$(<secrets/replication) || exit 1
  (umask 077 && print_resource "${secret:0:63}" >"$resource_file.new") &&
    mv "$resource_file.new" "$resource_file" || exit 1
}

# An upgrade does not restart the resource. Unlike `drbdadm adjust`, this cannot attach or connect it.
update_options() {
  must drbdsetup disk-options "$DRBD_MINOR" --c-min-rate="$MIN_RESYNC_RATE"
  must drbdadm net-options --ko-count="$KO_COUNT" "$resource"
  write_resource_file
}

has_old_options() {
  local text
  [[ -e $resource_file ]] || return 1
  IFS= read -r -d '' text <"$resource_file"
  [[ $text != *c-min-rate* ]]
}

load_module() {
  local error version
  [[ -e /proc/drbd ]] || error=$(modprobe drbd 2>&1) ||
    fail "The kernel module drbd cannot be loaded: $error. Debian's standard kernel has it, but not its" \
      "cloud kernel."
  read -r _ version _ </proc/drbd
  [[ $version == 8.4.* ]] || fail "koi needs DRBD 8.4, as in Debian's kernel, but the module is $version."
}

# Sets the variables below from the kernel, without starting a process. Fails if the device is not configured.
read_state() {
  local lines form="(^|"$'\n'") *$DRBD_MINOR: cs:([A-Za-z]+) ro:([A-Za-z]+)/([A-Za-z]+)"
  form+=" ds:([A-Za-z]+)/([A-Za-z]+) . (.)[^"$'\n'"]*"$'\n'"[^"$'\n'"]* oos:([0-9]+)"
  connection='' role='' peer_role='' disk='' peer_disk='' suspended=false out_of_sync=0
  [[ -e /proc/drbd ]] || return 1
  IFS= read -r -d '' lines </proc/drbd
  [[ $lines =~ $form ]] || return 1
  connection=${BASH_REMATCH[2]} role=${BASH_REMATCH[3]} peer_role=${BASH_REMATCH[4]}
  disk=${BASH_REMATCH[5]} peer_disk=${BASH_REMATCH[6]} out_of_sync=${BASH_REMATCH[8]}
  [[ ${BASH_REMATCH[7]} != s ]] || suspended=true
}

# Whether the device is this service's, and not that of a resource with the same minor number.
is_ours() {
  local owner=''
  [[ ! -e $cut_hook ]] || read -r _ owner <"$cut_hook"
  [[ -e $resource_file || $owner == "$resource" ]]
}

is_connected() {
  [[ -n $peer_role && $peer_role != Unknown ]]
}

is_in_sync() {
  [[ $connection =~ ^(Connected|Verify.)$ && $disk == UpToDate && $peer_disk == UpToDate ]]
}

is_resynchronising() {
  [[ $connection == *Sync* || $connection == WFBitMap? ]]
}

has_lost_disk() {
  [[ $disk == Diskless || $disk == Failed ]]
}

drbdmeta_do() {
  local index=internal
  [[ -z ${DRBD_METADATA-} ]] || index=flex-external
  drbdmeta --force "$DRBD_MINOR" v08 "${DRBD_METADATA:-$DRBD_DISK}" "$index" "$@"
}

# DRBD's generation identifiers. bitmap_uuid is set while this disk has changes that the peer lacks.
read_generation() {
  local line
  if read_state && ! has_lost_disk; then
    line=$(drbdsetup get-gi "$DRBD_MINOR")
  else
    line=$(drbdmeta_do get-gi 2>/dev/null)
  fi
  [[ $line =~ ^([0-9A-F]{16}):([0-9A-F]{16}):[0-9A-F]{16}:[0-9A-F]{16}:([01]):([01]) ]] || return 1
  # The lowest bit only says whether the node is Primary.
  printf -v current_uuid %016X $((16#${BASH_REMATCH[1]} & ~1))
  bitmap_uuid=${BASH_REMATCH[2]} is_consistent=${BASH_REMATCH[3]} was_up_to_date=${BASH_REMATCH[4]}
}

# The record says what DRBD's metadata cannot:
#   stage        empty, new (the first promotion of an empty disk has begun), adopted, copying (the master's
#                data will replace it), master, standby, or failed (it has lost its disk)
#   epoch        in which the node last was master or held all of the master's data; 0 before
#   lead         the second number of the position
#   discardable  with this current UUID, the changes that the peer lacks were never acknowledged;
#                `next` while DRBD makes that UUID
#   identity     of the metadata and the cluster that it speaks of
read_record() {
  stage=none epoch=0 lead=0 discardable=- identity=- recorded_disk=''
  [[ ! -e $record_file ]] || read -r stage epoch lead discardable identity recorded_disk <"$record_file"
}

# While the resource is down, and has metadata. A record of other metadata or another cluster does not count.
verify_record() {
  local uuid cluster
  uuid=$(drbdmeta_do read-dev-uuid) || fail "Cannot read the metadata of $DRBD_DISK."
  if [[ $KOI_ACTION == check || $KOI_ACTION == change ]]; then
    cluster=${identity#*-} # a check gets no secrets
  else
    cluster=$(cksum <secrets/replication) || exit 1
  fi
  [[ $identity == "$uuid-${cluster%% *}" ]] ||
    stage=none epoch=0 lead=0 discardable=- identity=$uuid-${cluster%% *} recorded_disk=''
}

# save_record STAGE EPOCH [LEAD [DISCARDABLE]]
save_record() {
  local line old=''
  stage=$1 epoch=$2 lead=${3:-0} discardable=${4:--}
  line="$stage $epoch $lead $discardable $identity $DRBD_DISK"
  [[ ! -e $record_file ]] || read -r old <"$record_file"
  [[ $line != "$old" ]] || return 0
  if [[ ! -d ${record_file%/*} ]]; then
    mkdir -p "${record_file%/*}" && sync -f "${record_file%/*}"
  fi
  if ! { echo "$line" >"$record_file.$$" && sync "$record_file.$$" &&
    mv "$record_file.$$" "$record_file" && sync "${record_file%/*}"; }; then
    fail "Cannot write $record_file."
  fi
}

# Fails with DRBD's own words.
must() {
  local output
  output=$("$@" 2>&1) || fail "$1 $2 failed: ${output//$'\n'/ }"
}

# Without --force, DRBD would wait for the peer, mark one side as outdated, and let the master go on alone.
disconnect() {
  must drbdadm disconnect --force "$resource"
}
