#!/bin/sh
# Checks, registers and removes SCSI reservation keys (SAFETY E13, R9).
#
#   scsi-reservations.sh check|register|fence DEVICE...
#
#   KOI_SCSI_TOOL     sg_persist
#   KOI_SCSI_KEY      this node's key; keys are hexadecimal, in lower case and without leading zeros
#   KOI_SCSI_LOCK     check, register: a file that is locked while a registration runs
#   KOI_SCSI_AGENT    register: fence_scsi
#   KOI_SCSI_INPUT    register: its standard input
#   KOI_SCSI_MASTER   register: a node that holds a group and would be locked out by a new reservation
#   KOI_SCSI_TARGET   fence: the key to remove
#   KOI_SCSI_SPARED   fence: the keys that stay, separated by blanks
#
# The last line of output gives the reason for any exit code but 0.
set -u
export LC_ALL=C

FAILED=1
NOT_REGISTERED=10
NOT_PERSISTENT=11

# Exit codes of sg_persist.
ILLEGAL_REQUEST=5
UNIT_ATTENTION=6
CONFLICT=24

# Write exclusive, registrants only: the type that fence_scsi reserves with.
TYPE=5

NO_MULTIPATH='with multipath use a fence agent that switches the machine off'

finish() {
  printf '%s\n' "$2"
  exit "$1"
}

# Sends one command to $device, and leaves the answer in $out. A device reports each event, such as a
# preemption, by refusing one command. Opening it for writing would make udev probe it each time.
persist() {
  tries=0
  while [ $((tries += 1)) -le 32 ]; do
    out=$("$KOI_SCSI_TOOL" --no-inquiry --readonly "--device=$device" "$@" 2>&1)
    code=$?
    [ "$code" = $UNIT_ATTENTION ] || break
  done
  return "$code"
}

fail() {
  finish $FAILED "cannot $1 $device: $(printf %s "$out" | tr -s '\n ' '  ')"
}

require_program() {
  [ -f "$1" ] && [ -x "$1" ] && return
  finish $FAILED "$1 is missing: install $2"
}

require_devices() {
  require_program "$KOI_SCSI_TOOL" sg3-utils
  for device; do
    [ -e "$device" ] || finish $FAILED "$device does not exist"
    # A command reaches only one path of such a device, and proves nothing about the others.
    real=$(readlink -f -- "$device")
    case $real in
      /dev/dm-* | /dev/mapper/*)
        finish $FAILED "$device is a multipath or LVM device: for LVM name its disks; $NO_MULTIPATH"
        ;;
    esac
    for holder in "/sys/class/block/${real##*/}"/holders/*/dm/uuid; do
      if [ -e "$holder" ] && grep -q ^mpath- "$holder"; then
        finish $FAILED "$device is one path of a multipath device: $NO_MULTIPATH"
      fi
    done
  done
}

is_reserved() {
  persist --in --read-reservation || fail "read the reservation of"
  case $out in
    *"Write Exclusive, registrants only"*) return 0 ;;
    *"NO reservation held"*) return 1 ;;
  esac
  fail "use the reservation that another program has made on"
}

read_keys() {
  persist --in --read-keys || fail "read the keys of"
  case $out in *"registered reservation key"*) ;; *) fail "read the keys of" ;; esac
  keys=$(printf '%s\n' "$out" | sed -n 's/^ *0x\([0-9a-f]*\) *$/\1/p' | sort -u)
}

# A listed key may belong to the connection before a reboot, so the list proves nothing. Replacing the key
# with itself succeeds only on a registered connection, and never registers one. It also sets whether the
# device keeps its reservation without power.
is_registered() {
  set -- --out --register "--param-rk=$KOI_SCSI_KEY" "--param-sark=$KOI_SCSI_KEY"
  persist "$@" --param-aptpl && return
  [ "$code" != $CONFLICT ] || return 1
  [ "$code" = $ILLEGAL_REQUEST ] || fail "verify the registration on"
  volatile=$device
  persist "$@" && return
  [ "$code" = $CONFLICT ] || fail "verify the registration on"
  return 1
}

# Leaves the reason in $why if it fails.
has_access() {
  volatile=
  for device; do
    why="$device has no reservation"
    is_reserved || return 1
    why="key $KOI_SCSI_KEY of this node is not registered on $device"
    is_registered || return 1
  done
}

report_access() {
  has_access "$@" || finish $NOT_REGISTERED "$why"
  [ -z "$volatile" ] || finish $NOT_PERSISTENT "$volatile"
}

# A registration may outlive the daemon that began it, and must have ended before anything is promoted.
lock() {
  exec 9>>"$KOI_SCSI_LOCK"
  flock -n 9 || finish $FAILED "an earlier registration has not ended: it holds $KOI_SCSI_LOCK"
}

# Any registration without this option makes the device forget all keys when it loses its power.
can_persist() {
  for device; do
    persist --in --report-capabilities || return 1
    case $out in *"(PTPL_C): 1"*) ;; *) return 1 ;; esac
  done
}

register() {
  require_program "$KOI_SCSI_AGENT" "fence-agents (Debian 13: fence-agents-scsi)"
  for device; do
    is_reserved || [ -z "$KOI_SCSI_MASTER" ] ||
      finish $NOT_REGISTERED "$device has no reservation, and a new one would lock $KOI_SCSI_MASTER out"
  done
  aptpl=
  ! can_persist "$@" || aptpl=--param-aptpl
  said=$(printf '%s\n%s' "${aptpl:+aptpl=1}" "$KOI_SCSI_INPUT" | "$KOI_SCSI_AGENT" 2>&1) ||
    finish $FAILED "$KOI_SCSI_AGENT failed: $(printf %s "$said" | tr -s '\n ' '  ')"
  # fence_scsi 4.12 does nothing if the connection before a reboot holds the reservation with this key.
  for device; do
    is_registered || persist --out --register-ignore "--param-sark=$KOI_SCSI_KEY" ${aptpl:+"$aptpl"} ||
      fail "register on"
  done
}

is_spared() {
  case " $KOI_SCSI_SPARED " in *" $1 "*) return 0 ;; esac
  return 1
}

preempt() {
  persist --out --preempt-abort --prout-type=$TYPE "--param-rk=$KOI_SCSI_KEY" "--param-sark=$1" && return
  [ "$code" != $CONFLICT ] || out="this node is not registered there"
  fail "remove key $1 from"
}

# The action "off" of fence_scsi is not used. It succeeds for an absent key although no reservation keeps
# anybody from writing, and version 4.16 first registers the node that runs it, even one that was fenced.
# Unknown keys go too, because the target's koi.conf may give it another key than this node's does.
fence() {
  for device; do
    is_reserved || finish $FAILED "$device has no reservation, so every node can write to it"
  done
  for device; do
    read_keys
    for key in $keys; do
      is_spared "$key" || preempt "$key"
    done
    # After a reboot of this node: the command removes the key from every other connection.
    [ "$KOI_SCSI_TARGET" != "$KOI_SCSI_KEY" ] || preempt "$KOI_SCSI_KEY"
    read_keys
    for key in $keys; do
      is_spared "$key" || finish $FAILED "key $key is still registered on $device"
    done
    is_reserved || finish $FAILED "$device has lost its reservation, so every node can write to it"
  done
}

action=$1
shift
require_devices "$@"
case $action in
  check)
    lock
    exec 9>&-
    report_access "$@"
    ;;
  register)
    lock
    has_access "$@" || register "$@"
    report_access "$@"
    ;;
  fence) fence "$@" ;;
  *) finish $FAILED "unknown action $action" ;;
esac
