# shellcheck shell=sh disable=SC2034,SC2154
# Decides how `follow` makes a standby of this node's data. It changes nothing.

# Sets `plan` to attach, rewind, clone, start, or complete for a restored backup. Sets `keeps` unless the data
# is known to hold no acknowledged write that the master lacks: only an order may then delete it.
choose_plan() {
  plan=clone fetches=false keeps=true
  if ! has_database; then return 0; fi
  if is_incomplete && is_fresh_clone; then
    plan=start keeps=false
  elif [ -e "$STATE/reinit" ]; then
    echo "A new copy was ordered"
  elif is_incomplete; then
    echo "An earlier clone or rewind did not finish"
    if [ -e "$REDUNDANT" ]; then keeps=false; fi
  elif [ "$system_id" != "$master_id" ] || is_independent; then
    if has_user_data; then refuse "holds user data and is not a replica of the database on $KOI_MASTER"; fi
    keeps=false
  elif is_diverged; then
    echo "This node was promoted outside koi"
  elif "$from_backup"; then
    # A backup need not have history files to compare. One from another history never becomes consistent,
    # and is then replaced.
    if is_in_history "$timeline" "$lsn" "$master_history" "$master_timeline" && has_wal "$lsn"; then
      plan=complete
    else
      echo "$KOI_MASTER does not have the WAL that this restored backup needs"
    fi
  elif ! find_fork; then
    read_promotions
    if "$restored"; then refuse "was restored to a point in time, and the master $KOI_MASTER was not"; fi
    echo "Timeline $timeline of this node is not in the history of $KOI_MASTER"
  elif [ "$lsn" -le "$fork" ] && has_wal "$lsn"; then
    plan=attach keeps=false
  elif was_restored_since "$own_history"; then
    echo "$KOI_MASTER was restored to an earlier time, so this node's data is kept"
  elif [ "$lsn" -gt "$fork" ] && { [ "${KOI_KEEP_DATA:-}" = 1 ] || [ -e "$STATE/unprotected" ]; }; then
    echo "This node may hold acknowledged commits that $KOI_MASTER lacks, so its data is kept"
  elif [ "$lsn" -le "$fork" ] || ! master_has_wal "$fork"; then
    echo "$KOI_MASTER no longer has the WAL that this node needs"
    keeps=false
  else
    plan=rewind keeps=false
  fi
}
