# shellcheck shell=sh disable=SC2034,SC2154
# What `status` says about pgBackRest's repository. It is read in the background, since it may hang.

REPOSITORY_INTERVAL_MS=60000
REPOSITORY_RETRY_MS=3000

# Whether the primary of this standby has seen the stanza in the same repository.
master_has_stanza() {
  is_attached || return 1
  primary=$(echo 'SHOW primary_conninfo' | sql 5) &&
    [ "$(echo "SELECT pg_stat_file('$stanza_marker', true) IS DISTINCT FROM NULL" |
      run_psql 10 "$primary")" = t ]
}

# Stores STATE LAST-BACKUP LAST-SEGMENT, and a line with the cause if the state is `failing`.
look_at_repository() (
  flock -n 9 || exit 0 # another look is under way
  read_repository
  read_control
  name_stanza_marker
  if [ "$state" = primary ] && { [ "$repository" = ok ] || [ ! -e "$PGDATA/$stanza_marker" ]; }; then
    prepare_stanza
  fi
  outcome=failing
  if [ "$repository" = ok ] && [ "$stanza_id" = "$system_id" ]; then
    outcome=ok
    [ -e "$PGDATA/$stanza_marker" ] || : >"$PGDATA/$stanza_marker"
    if read_highest_timeline; then
      echo "$highest_timeline" >"$STATE/repository.new"
      mv -f "$STATE/repository.new" "$STATE/archived_timeline"
    fi
  elif [ "$repository" = ok ]; then
    read_version
    if [ "$stanza_version" -lt "$version" ]; then outcome=older; else outcome=foreign; fi
  elif [ "$repository" = missing ]; then
    outcome=new
    if [ -e "$PGDATA/$stanza_marker" ]; then outcome=lost; elif master_has_stanza; then outcome=unshared; fi
    # The master may have created it a moment ago.
    if [ "$outcome" = unshared ] && read_repository && [ "$repository" != missing ]; then outcome=new; fi
  fi
  last=$(printf '%s\n' "$backups" | awk 'END { print NF ? $3 : 0 }')
  if [ "$outcome" != ok ]; then
    { read -r _ last archived <"$STATE/repository"; } 2>/dev/null || last=- archived=
  fi
  printf '%s %s %s\n%s\n' "$outcome" "$last" "$archived" "$repository" >"$STATE/repository.new"
  mv -f "$STATE/repository.new" "$STATE/repository"
) 9>"$STATE/repository.lock"

# Sets `repository_state`.
check_backups() {
  repository_state=ok
  [ -n "${STANZA:-}" ] || echo 'KOI_BACKUP none'
  if [ "$REHEARSAL" = true ] && [ "$state" = primary ]; then
    notice "This cluster is a rehearsal: it archives no WAL and takes no backups" \
      "to keep its data, remove the parameter rehearsal and give it a stanza of its own"
  fi
  writes_to_stanza || return 0
  { { read -r repository_state last _ && read -r cause; } <"$STATE/repository"; } 2>/dev/null ||
    repository_state=new last=-
  interval=$REPOSITORY_INTERVAL_MS
  [ "$repository_state" = ok ] || interval=$REPOSITORY_RETRY_MS
  if is_due repository "$interval"; then
    (
      exec </dev/null >/dev/null 2>&1
      look_at_repository
    ) &
  fi
  # What a node has seen before its promotion may be outdated, and would make a backup due.
  if [ "$state" != primary ] || [ "$STATE/repository" -ot "$PGDATA/standby.signal" ]; then last=-; fi
  [ "$last" = - ] || echo "KOI_BACKUP $last"
  case $repository_state in
    failing) problem "The repository of pgBackRest fails on $KOI_NODE: $cause" "make it reachable" ;;
    lost)
      problem "The repository of pgBackRest on $KOI_NODE no longer has the stanza $STANZA" \
        "mount it; if it was emptied on purpose, run \`koi replica backup\`"
      ;;
    unshared)
      problem "The repository of pgBackRest on $KOI_NODE lacks the stanza $STANZA, which the master sees" \
        "give all nodes the same repository, such as one on NFS or S3"
      ;;
    foreign)
      # An empty database has nothing to archive, and must pass the roll-out that comes before a restore.
      if has_user_data; then report=problem; else report=notice repository_state=unrestored; fi
      "$report" "The stanza $STANZA holds the backups of another database" \
        "choose another stanza, or bring that database back with \`koi replica restore --to latest\`"
      ;;
    older)
      problem "The stanza $STANZA holds the backups of an older version of PostgreSQL" \
        "after pg_upgrade, run \`koi replica backup\`; else use another stanza, or that version"
      ;;
    ok)
      if [ "$state" = primary ] && is_archive_ahead; then
        text="Another server has written timeline $archived_timeline to the stanza $STANZA"
        level4_problem "$text, and this database is on timeline $newest_timeline" \
          "stop that server; then run \`koi restart $KOI_SERVICE\` and \`koi replica backup\`"
      fi
      if [ "$last" = 0 ] && [ "$state" = primary ]; then
        notice "There is no backup yet" "unless one is in progress, run \`koi replica backup\`"
      fi
      ;;
  esac
}
