# shellcheck shell=bash disable=SC2154 # resource.sh sets the variables
# The disk below DRBD: whether it holds data, and its set-up. Nothing here writes over data.

readonly MIB=1048576

# signatures DEVICE: sets `found` to what libblkid recognises, such as "ext4 drbd".
signatures() {
  found=$(wipefs --noheadings --output TYPE -- "$1" 2>&1) || fail "Cannot read $1: $found"
  found=${found//$'\n'/ }
}

# holds_data DEVICE: sets `content` to its description. Metadata of DRBD are no data.
holds_data() {
  local word
  signatures "$1"
  content=''
  for word in $found; do
    [[ $word == drbd || " $content " == *" $word "* ]] || content+=${content:+ }$word
  done
  [[ -n $content ]] || cmp -s -n "$MIB" "$1" /dev/zero || content='data of an unknown kind'
  [[ -n $content ]]
}

# refuse_device PARAMETER DEVICE: it must exist, and nothing else may use it.
refuse_device() {
  local users line
  [[ $2 != *[\"\\[:space:]]* ]] || fail "$1: DRBD cannot use a name with spaces, quotes or backslashes: $2"
  [[ -e $2 ]] || fail "$1: $2 does not exist on this machine"
  [[ -b $2 ]] || fail "$1: $2 is no block device"
  users=$(lsblk --noheadings --raw --output NAME,MOUNTPOINT -- "$2") || fail "$1: cannot examine $2"
  line=${users%%$'\n'*}
  [[ $line != *' '?* ]] || fail "$1: $2 is mounted on ${line#* }. Unmount it first."
  if [[ $users == *$'\n'* && $1 == disk ]] && drbdmeta_do get-gi >/dev/null 2>&1; then
    refuse_used_partitions
  elif [[ $users == *$'\n'* ]]; then
    line=${users#*$'\n'}
    fail "$1: $2 has a partition or is in use (${line%% *}); see: lsblk $2"
  fi
  refuse_fstab_entry "$1" "$2"
}

# DRBD's data begin at sector 0, so Linux also finds a partition table of the mirrored device on the disk.
refuse_used_partitions() {
  local name type mount_point
  while read -r name type mount_point; do
    [[ $type == part && -z $mount_point ]] ||
      fail "disk: $DRBD_DISK is in use ($name), and DRBD would not see those writes; see: lsblk $DRBD_DISK"
    refuse_fstab_entry disk "$name"
  done < <(lsblk --noheadings --raw --paths --output NAME,TYPE,MOUNTPOINT -- "$DRBD_DISK" |
    awk -v disk="$(lsblk --noheadings --raw --paths --nodeps --output NAME -- "$DRBD_DISK")" '$1 != disk')
}

# refuse_fstab_entry PARAMETER DEVICE
refuse_fstab_entry() {
  local line
  if line=$(findmnt --fstab --evaluate --noheadings --output TARGET --source "$2" 2>/dev/null); then
    fail "$1: /etc/fstab mounts $2 on $line, and DRBD would not see those writes. Remove that line."
  fi
}

refuse_devices() {
  refuse_device disk "$DRBD_DISK"
  [[ -n ${DRBD_METADATA-} ]] || return 0
  refuse_device metadata "$DRBD_METADATA"
  [[ $(readlink -f "$DRBD_METADATA") != "$(readlink -f "$DRBD_DISK")" ]] ||
    fail "metadata: give another device than the disk, or leave it out"
}

# Sets `size` of the disk, and `needed` for the metadata: a bit for every 4 KiB, and the activity log.
measure_disk() {
  size=$(blockdev --getsize64 "$DRBD_DISK") || fail "Cannot read the size of $DRBD_DISK."
  needed=$(((size / 32768 / MIB + 2) * MIB))
}

# The bytes that the content takes from the start of the disk; nothing if that is not known.
content_size() {
  local unit count
  case $content in
    ext[234])
      dumpe2fs -h "$DRBD_DISK" 2>/dev/null |
        awk '/^Block count:/ { n = $3 } /^Block size:/ { s = $3 } END { if (n * s) printf "%.0f", n * s }'
      ;;
    xfs)
      unit=$(od -An --endian=big -j 4 -N 4 -t u4 "$DRBD_DISK") &&
        count=$(od -An --endian=big -j 8 -N 8 -t u8 "$DRBD_DISK") && echo $((unit * count))
      ;;
  esac
}

refuse_unless_content_fits() {
  local used advice="Give a second, empty device of $((needed / MIB)) MiB as metadata"
  used=$(content_size)
  [[ -n $used ]] ||
    fail "disk: $DRBD_DISK holds $content, which DRBD's metadata at its end could overwrite. $advice." \
      "If nothing on it is needed, erase it: $(erase_advice "$DRBD_DISK")"
  ((used + needed > size)) || return 0
  advice+=", or enlarge the disk by that much"
  [[ $content == xfs ]] ||
    advice+=", or shrink it: e2fsck -f $DRBD_DISK; resize2fs $DRBD_DISK $(((size - needed) / MIB))M"
  fail "disk: the $content on $DRBD_DISK leaves no room for DRBD's metadata. $advice"
}

erase_advice() {
  echo "wipefs -a $1; blkdiscard -z -l 1MiB $1"
}

# Metadata on a device of their own would vouch for any disk.
refuse_other_disk() {
  [[ -n ${DRBD_METADATA-} && $current_uuid != "$NEW_UUID" ]] || return 0
  if [[ -z $recorded_disk || $recorded_disk == "$DRBD_DISK" || $recorded_disk -ef $DRBD_DISK ]]; then
    [[ $stage =~ ^(empty|new|copying)$ ]] || holds_data "$DRBD_DISK" && return
  fi
  fail "metadata: $DRBD_METADATA describes ${recorded_disk:-a disk with data}, but $DRBD_DISK is empty or" \
    "another disk. If you have replaced the disk, erase the metadata: $(erase_advice "$DRBD_METADATA")"
}

# Sets `plan` to what set_up does: keep, create (on an empty disk) or adopt. Fails if it would lose data.
plan_set_up() {
  local has_metadata=false
  plan=keep
  if read_generation; then
    has_metadata=true
    verify_record
    refuse_other_disk
    # DRBD overwrites a disk with new metadata at the first connection, whatever it holds.
    [[ $current_uuid == "$NEW_UUID" && $stage != copying ]] || return 0
  else
    signatures "${DRBD_METADATA:-$DRBD_DISK}"
    [[ " $found " != *' drbd '* ]] ||
      fail "${DRBD_METADATA:-$DRBD_DISK} has metadata of DRBD that koi cannot use, such as those of DRBD 9."
  fi
  measure_disk
  ((size >= 2 * needed)) || fail "disk: $DRBD_DISK is too small for DRBD"
  if [[ -n ${DRBD_METADATA-} && $has_metadata == false ]]; then
    ! holds_data "$DRBD_METADATA" || fail "metadata: $DRBD_METADATA holds $content. Give an empty device."
    (($(blockdev --getsize64 "$DRBD_METADATA") >= needed)) ||
      fail "metadata: $DRBD_METADATA is too small; it needs $((needed / MIB)) MiB"
  fi
  plan=create
  holds_data "$DRBD_DISK" || return 0
  [[ $has_metadata == true || $recorded_disk != "$DRBD_DISK" ]] ||
    fail "$DRBD_DISK holds $content, but not the DRBD metadata that it had. If the name now belongs to" \
      "another disk, correct it. If nothing on it is needed, erase it: $(erase_advice "$DRBD_DISK")"
  [[ -n ${DRBD_METADATA-} ]] || refuse_unless_content_fits
  plan=adopt
}

# create_metadata STAGE
# DRBD takes two disks with an empty entry in their histories as related. A former master that discards its
# unacknowledged writes would then be overwritten from a new disk, so each gets a history of its own.
create_metadata() {
  local history
  read -r -a history < <(od -An -N 16 -t x8 /dev/urandom) || exit 1
  must drbdmeta_do create-md
  must drbdmeta_do set-gi "$NEW_UUID:0:${history[0]}:${history[1]}"
  must drbdmeta_do write-dev-uuid "$(od -An -N 8 -t x8 /dev/urandom | tr -d ' ')"
  verify_record
  save_record "$1" 0
}

set_up() {
  local uuids
  refuse_devices
  # It moves the metadata to the end of a disk that has grown, and fails if there are none.
  [[ $recorded_disk != "$DRBD_DISK" ]] || drbdmeta_do check-resize >/dev/null 2>&1
  plan_set_up
  case $plan in
    keep) save_record "$stage" "$epoch" "$lead" "$discardable" ;;
    create) create_metadata empty ;;
    adopt)
      # With a history of its own, the disk is a source for an empty peer, and unrelated to any other.
      read -r -a uuids < <(od -An -w24 -N 24 -t x8 /dev/urandom) || exit 1
      create_metadata adopted
      must drbdmeta_do set-gi "${uuids[0]:1}0:0:${uuids[1]}:${uuids[2]}:1:1"
      ;;
  esac
}

# Only a device that this node has begun from an empty disk, also if an earlier attempt was interrupted.
format_if_new() {
  [[ $stage == new && -n ${DRBD_FORMAT-} ]] || return 0
  signatures "$device"
  [[ -n $found ]] || must "mkfs.$DRBD_FORMAT" -q "$device"
}
