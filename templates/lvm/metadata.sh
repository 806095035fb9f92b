# shellcheck shell=sh
# What LVM says of the volume group. These functions read the disks, and never write to them.

export LC_ALL=C LVM_SUPPRESS_FD_WARNINGS=1

# The master gives the volume group this tag. Without it, volumes that are in use may be the machine's own.
TAG=koi

# The devices of the group's DRBD service, if that is promoted first. The volume group is then on these.
replicated_devices=
while read -r device template _; do
  [ "$template" != drbd ] || replicated_devices=${replicated_devices:+$replicated_devices,}$device
done <<END
${KOI_GROUP_DEVICES:-}
END

# LVM's hints miss a disk that another node has added. A volume_list, as Pacemaker's older agent needs it,
# would keep the volumes inactive. On DRBD, LVM must not reach the same data through the backing disk.
run_lvm() {
  command=$1
  shift
  lvm "$command" --config "devices/hints=\"none\" activation/volume_list=[\"$VOLUME_GROUP\"]" \
    ${replicated_devices:+--devices "$replicated_devices"} "$@"
}

# report FIELDS: a line for each volume group of that name, or with pv_name for each of their disks.
# Without --readonly, even a report may repair metadata, which only the master may write.
report() {
  run_lvm vgs --readonly --foreign --shared --binary --noheadings --separator '|' --options "$1" \
    --select "vg_name=\"$VOLUME_GROUP\"" 2>&1
}

# Prints the volume group's disks that LVM finds by its own settings, except DRBD's.
disks_outside_drbd() {
  replicated_devices='' report pv_name | sed -n '\|^ */dev/drbd|d; s|^ *\(/dev/[^ ]*\)$|\1|p'
}

# Whether the volume group with this UUID has the tag.
is_tagged() {
  report vg_uuid,vg_tags | tr -d ' -' | grep -qE "^$1\|(.*,)?$TAG(,|\$)"
}

# Sets group_uuid, autoactivation, tags and disks. Fails with an obstacle if the group cannot be activated.
inspect() {
  fields=vg_uuid,vg_systemid,vg_lock_type,vg_exported,vg_missing_pv_count,lv_count,autoactivation
  if ! output=$(report "$fields,vg_tags,pv_name"); then
    obstacle="LVM cannot read the volume group $VOLUME_GROUP: $(echo "$output" | tr -s ' \n' ' ')"
    return 1
  fi
  group_uuid='' disks='' obstacle=''
  while IFS='|' read -r id system_id lock_type exported missing volumes autoactive its_tags disk; do
    [ -n "$disk" ] || continue # a warning
    id=$(echo "$id" | tr -d ' -')
    if [ "${group_uuid:-$id}" != "$id" ]; then
      obstacle="Two volume groups are named $VOLUME_GROUP. See \`vgs -o +uuid\`, and run: vgrename UUID NAME"
      return 1
    fi
    # shellcheck disable=SC2034 # for the caller
    group_uuid=$id autoactivation=$autoactive tags=$its_tags disks="$disks $disk"
    obstacle=$(describe_obstacle)
  done <<END
$output
END
  if [ -z "$group_uuid" ]; then
    obstacle="LVM finds no volume group $VOLUME_GROUP on ${replicated_devices:-this machine}."
    [ -n "$replicated_devices" ] || obstacle="$obstacle $(missing_disk_advice)"
  fi
  [ -z "$obstacle" ]
}

missing_disk_advice() {
  if [ -e /etc/lvm/devices/system.devices ]; then
    echo "Connect its disks, and add them to LVM's devices file: lvm vgimportdevices $VOLUME_GROUP"
  else
    echo "Connect its disks, and see the filters in lvm.conf."
  fi
}

# For the line that inspect has read.
describe_obstacle() {
  if [ -n "$lock_type" ] && [ "$lock_type" != none ]; then
    echo "The volume group $VOLUME_GROUP is shared through lvmlockd ($lock_type), which koi does not support."
  elif [ "$exported" = 1 ]; then
    echo "The volume group $VOLUME_GROUP is exported. Run on one node: vgimport $VOLUME_GROUP"
  elif [ -n "$system_id" ]; then
    echo "The volume group $VOLUME_GROUP has the system ID $system_id, so no other node can activate it." \
      "Deactivate it on that machine, and run there: vgchange --yes --systemid '' $VOLUME_GROUP"
  elif [ "$missing" != 0 ]; then
    echo "The volume group $VOLUME_GROUP lacks $missing of its disks on this machine. $(missing_disk_advice)"
  elif [ "$volumes" = 0 ]; then
    echo "The volume group $VOLUME_GROUP has no volume. Create one with lvcreate."
  fi
}
