# shellcheck shell=sh disable=SC2034,SC2154
# Tells who wrote the end of this node's WAL: a master of koi's, or a server that somebody ran by hand.

# Reads the newest history file, to which `promote` appends a comment. Sets `promoted_on` to the standby name
# in the last one. If a timeline began later, sets `foreign_fork` to the position at which it did, and
# `restored` to whether a recovery target was the reason.
read_promotions() {
  promoted_on='' foreign_fork='' restored=false
  find_newest_timeline
  history_file "$newest_timeline"
  [ -f "$history_path" ] || return 0
  while read -r parent switch reason; do
    case $parent in
      '#') promoted_on=${reason##* } foreign_fork='' restored=false ;;
      [0-9]*)
        parse_lsn "$switch"
        foreign_fork="$parent $offset"
        [ "$reason" = 'no recovery target specified' ] || restored=true
        ;;
    esac
  done <"$history_path"
}

# Whether this node is the last one in its own history that koi has promoted.
was_last_master() {
  read_promotions
  standby_name "$KOI_NODE"
  [ "$promoted_on" = "$name" ]
}

# koi leaves standby.signal in every data directory. Without it, the server may have run as a primary by hand.
# This records what follows from that, before a start destroys the evidence. Needs read_control.
note_foreign_primary() {
  if [ -e "$PGDATA/standby.signal" ] || [ ! -e "$PGDATA/koi_promoted" ] || is_unfinished_backup; then
    return 0
  fi
  case $control_state in 'in archive recovery' | 'shut down in recovery') return 0 ;; esac
  read_role_sync || return 0
  if was_last_master; then
    is_managed || mark_unprotected
  elif [ "$role_sync" = "$NO_STANDBY" ] && ! "$restored"; then
    # A standby's own writes must not outrank the master's, so its position stays just after the fork.
    # Without a new timeline, nothing tells where that is.
    foreign_fork=${foreign_fork:-1 0}
    echo "${foreign_fork% *} $((${foreign_fork#* } + 1))" >"$PGDATA/koi_diverged"
    # With koi's settings it has acknowledged no commit. With others it may have, and is left alone.
    is_managed || rm "$PGDATA/koi_promoted"
    sync "$PGDATA/koi_diverged" "$PGDATA"
  fi
}

# master_has_same_bytes END: compares the segment that ends at or after END, up to there. Needs read_control.
master_has_same_bytes() {
  segment_name "$timeline" $(($1 - 1))
  length=$((($1 - 1) % segment_size + 1))
  [ -f "$PGDATA/pg_wal/$segment" ] || return 1
  digest=$(head -c "$length" "$PGDATA/pg_wal/$segment" | sha256sum)
  set -- -v "number=${segment#????????}" -v "length=$length" -v "digest=${digest%% *}"
  [ "$(
    run_psql 60 "$conninfo" "$@" <<'EOF'
SELECT bool_or(encode(sha256(pg_read_binary_file('pg_wal/' || name, 0, :length, true)), 'hex') = :'digest')
  FROM pg_ls_waldir() WHERE substr(name, 9, 16) = :'number';
EOF
  )" = t ]
}

# Whether the master was a standby of this former primary, and has all its WAL. Needs find_fork.
# With archiving, a shutdown begins a new segment, whose one record says too little.
is_source_of_master() {
  [ "$lsn" = "$fork" ] && master_has_same_bytes "$lsn" || return 1
  [ "$length" -gt 8192 ] || master_has_same_bytes $((lsn - length))
}

is_diverged() {
  [ -s "$PGDATA/koi_diverged" ]
}
