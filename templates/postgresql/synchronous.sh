# shellcheck shell=sh disable=SC2034,SC2154
# Verifies on the master that commits wait for the standbys that koi has named, and repairs it.
#
# From a lapse until the standbys have confirmed all that was acknowledged during it, $STATE/unprotected
# exists. `position` reports that, and koi then promotes no standby without the master's answer.

# Reads the settings that koi takes to be in force. During `sync` there are two.
read_expected_sync() {
  read_role_sync || role_sync=$NO_STANDBY
  former_sync=$role_sync
  { read -r former_sync <"$STATE/sync.before"; } 2>/dev/null || former_sync=$role_sync
}

is_expected_sync() {
  [ "$actual_sync" = "$role_sync" ] || [ "$actual_sync" = "$former_sync" ]
}

# Ends the lapse once the server confirms it. Commits wait again only when the checkpointer has reloaded its
# settings, which a checkpoint that began after the repair proves. Its redo point is after all of the lapse.
# The session of a CHECKPOINT outlives its client, so the lock keeps later checks from adding more of them.
confirm_protection() {
  if ! read -r repaired_at <"$STATE/unprotected"; then
    repaired_at=$(echo 'SELECT pg_current_wal_insert_lsn()' | sql 5) || return 1
    echo "$repaired_at" >"$STATE/unprotected" || return 1
  fi
  needed=${role_sync#ANY }
  confirmed=$(
    sql 5 -v "repaired_at=$repaired_at" -v "needed=${needed%% *}" <<'EOF'
SELECT 'CHECKPOINT' FROM pg_control_checkpoint() WHERE redo_lsn < :'repaired_at'
  AND pg_try_advisory_lock(7040873, 1) \gexec
SELECT redo_lsn >= :'repaired_at' AND :needed <= (SELECT count(*) FROM pg_stat_replication
  WHERE sync_state = 'quorum' AND flush_lsn >= redo_lsn) FROM pg_control_checkpoint();
EOF
  ) && [ "$confirmed" = t ] && rm "$STATE/unprotected"
}

# Needs ask_server. An override counts as a lapse even if it is not in force yet: it may be in a moment.
verify_synchronous_commits() {
  if [ -z "$role_sync" ]; then
    rm -f "$STATE/unprotected" # koi counts on no standby
  elif ! is_expected_sync || [ -n "$stranger" ] || "$sync_overridden"; then
    mark_unprotected
  elif [ -e "$STATE/unprotected" ]; then
    confirm_protection || : # reported below
  fi
  if ! is_expected_sync; then
    echo "Restoring synchronous_standby_names = '$role_sync'" >&2
    is_managed || pin_sync_setting "$role_sync"
    reload
  fi
  if [ -n "$stranger" ]; then
    problem "A replication client from $stranger acknowledges commits in the name of a standby" \
      "stop that client, or give it another application_name"
  elif [ -e "$STATE/unprotected" ]; then
    problem "Commits did not wait for a standby, and may be on $KOI_NODE alone: its settings were changed" \
      "koi restores the setting, and promotes no standby without $KOI_NODE until one has them all"
  fi
}
