# shellcheck shell=sh disable=SC2034,SC2154
# Watches the free space, and lets a master whose disk is full give way to a standby that has room.

# A large sort can fill the disk for a moment.
FULL_LIMIT_S=10
# After giving way, a master is no candidate for this long, and does not give way again for that long.
GIVE_WAY_S=30
GIVE_WAY_PAUSE_S=600

# Sets `disk` to the worst state of the data's file systems: fine, low, critical or full. Each limit but the
# last needs both a small share and a small amount, to suit disks of all sizes.
measure_disk() {
  set -- "$PGDATA" "$PGDATA/pg_wal"
  for tablespace in "$PGDATA"/pg_tblspc/*; do
    if [ -d "$tablespace" ]; then set -- "$@" "$tablespace"; fi
  done
  disk=fine
  while read -r free total block_size free_inodes inodes folder; do
    [ "${total:-0}" -gt 0 ] || continue # it does not exist, or has no limit
    megabytes=$((free * block_size >> 20)) percent=$((free * 100 / total))
    if [ "$megabytes" -lt 16 ] || { [ "$inodes" -gt 0 ] && [ "$free_inodes" -lt 16 ]; }; then
      disk=full disk_folder=$folder
      return 0
    elif [ "$megabytes" -lt 64 ] || { [ "$percent" -lt 5 ] && [ "$megabytes" -lt 2048 ]; }; then
      disk=critical disk_folder=$folder
    elif [ "$disk" = fine ] && [ "$percent" -lt 15 ] && [ "$megabytes" -lt 20480 ]; then
      disk=low disk_folder=$folder
    fi
  done <<EOF
$(stat -f -c '%a %b %S %d %c %n' "$@" 2>/dev/null)
EOF
}

has_room() {
  [ "$disk" = fine ] || [ "$disk" = low ]
}

check_disk() {
  measure_disk
  if [ "$disk" != full ]; then
    if [ -e "$STATE/full.since" ]; then rm -f "$STATE/full.since"; fi
  elif [ ! -e "$STATE/full.since" ]; then
    touch "$STATE/full.since" 2>/dev/null || : # see has_stayed_full
  fi
  advice="free some space or enlarge it"
  case $disk in
    low) notice "The disk of $disk_folder on $KOI_NODE is over 85 % full" "$advice" ;;
    critical) problem "The disk of $disk_folder on $KOI_NODE is nearly full" "$advice" ;;
    full) problem "The disk of $disk_folder on $KOI_NODE is full" "$advice" ;;
  esac
}

# A start, a promotion and a change of the role's settings need room. They remove this file, so that a node
# with a full disk still takes part in a failover, and can be master when no other can.
keep_reserve() {
  if [ "$disk" = fine ] && [ ! -e "$STATE/reserve" ]; then
    fallocate -l 48MiB "$STATE/reserve" 2>/dev/null || touch "$STATE/reserve" # not every file system can
  fi
}

# A standby with room has this file, where the master's replication role can see it.
publish_room() {
  if [ "$state" = streaming ] && has_room; then
    [ -e "$PGDATA/koi_room" ] || : >"$PGDATA/koi_room"
  elif [ -e "$PGDATA/koi_room" ]; then
    rm "$PGDATA/koi_room"
  fi
}

# gave_way_within SECONDS. The time is that of an empty file, which needs no space.
gave_way_within() {
  [ -e "$STATE/gave_way" ] && [ -n "$(find "$STATE/gave_way" -newermt "$1 seconds ago")" ]
}

# The time is that of an empty file. Without an inode for it, the server cannot create files either.
has_stayed_full() {
  [ "$disk" = full ] && [ -z "$(find "$STATE/full.since" -newermt "$FULL_LIMIT_S seconds ago" 2>/dev/null)" ]
}

# Whether this master should give up the group: a standby has room, and no commit is on this node alone.
should_give_way() {
  if ! has_stayed_full || [ -e "$STATE/unprotected" ] || gave_way_within "$GIVE_WAY_PAUSE_S"; then
    return 1
  fi
  addresses=$(
    sql 5 <<'EOF'
SELECT host(client_addr) FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = 'quorum';
EOF
  ) || return 1
  read -r password <secrets/replication
  for address in $addresses; do
    room=$(echo "SELECT pg_stat_file('koi_room', true) IS DISTINCT FROM NULL" |
      PGPASSWORD=$password run_psql 2 "host=$address port=$PGPORT user=$REPLICATION_ROLE") || continue
    if [ "$room" = t ]; then
      touch "$STATE/gave_way" || : # without an inode the server does not start again either
      return 0
    fi
  done
  return 1
}
