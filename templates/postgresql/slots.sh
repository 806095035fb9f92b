# shellcheck shell=sh disable=SC2034,SC2154
# The master's replication slots. An older koinode names only the synchronous standbys.

# standby_names NODES: sets `names`, separated by commas, without this node.
standby_names() {
  names=
  set -f
  for node in $1; do
    [ "$node" != "$KOI_NODE" ] || continue
    standby_name "$node"
    names=${names:+$names,}$name
  done
  set +f
}

# Sets `slot_names`. A member that is down, such as the last master, needs its WAL when it returns.
read_wanted_slots() {
  standby_names "$KOI_SYNC_STANDBYS ${KOI_SET_MEMBERS:-}"
  slot_names=$names
}

# Drops the slots of the nodes that were members of the cluster at the last call, and are none now. The
# absence of a name alone proves nothing: a runner that is only listed in koi.conf is never a member.
drop_slots_of_removed_members() {
  [ -n "${KOI_CLUSTER_MEMBERS:-}" ] || return 0
  if ! { read -r former <"$STATE/members"; } 2>/dev/null; then
    # An earlier release kept no list, so each unused slot outside the replica set counts.
    read_wanted_slots
    former=$(
      sql 20 -v "wanted=$slot_names" <<'EOF'
SELECT string_agg(slot_name, ',') FROM pg_replication_slots WHERE slot_name LIKE 'koi\_%'
  AND slot_type = 'physical' AND NOT active AND slot_name <> ALL (string_to_array(:'wanted', ','));
EOF
    ) || return 0 # the next call tries again
  fi
  standby_names "$KOI_CLUSTER_MEMBERS"
  removed=
  while [ -n "$former" ]; do
    name=${former%%,*}
    former=${former#"$name"}
    former=${former#,}
    case ,$names, in *",$name,"*) continue ;; esac
    case ,$sync_names, in
      *",$name,"*) names=${names:+$names,}$name ;; # it is dropped when it has stopped being a standby
      *) removed=${removed:+$removed,}$name ;;
    esac
  done
  if [ -n "$removed" ]; then
    sql 20 -v "removed=$removed" <<'EOF' || return 0 # the next call tries again
SELECT count(pg_terminate_backend(active_pid, 5000)) FROM pg_replication_slots
  WHERE slot_name = ANY (string_to_array(:'removed', ',')) AND active \gset
SELECT 'Dropped the slot ' || slot_name || pg_drop_replication_slot(slot_name)::text FROM pg_replication_slots
  WHERE slot_name = ANY (string_to_array(:'removed', ','));
EOF
  fi
  echo "$names" >"$STATE/members"
}

# The state file of a slot has a header of 16 bytes, a name of 64, and then its database, or 0.
has_logical_slot() {
  for slot_state in "$PGDATA"/pg_replslot/*/state; do
    if [ -f "$slot_state" ] && [ "$(od -An -j80 -N4 -tu4 "$slot_state")" -ne 0 ]; then return 0; fi
  done
  return 1
}
