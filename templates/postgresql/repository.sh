# shellcheck shell=sh disable=SC2034,SC2154
# Calls pgBackRest, and reads what its repository holds.

# pgbackrest_run ARGUMENT...: an option in the environment counts only for the commands that have it.
pgbackrest_run() {
  if [ -f pgbackrest.conf ]; then set -- "--config=$PWD/pgbackrest.conf" "$@"; fi
  env -u PGOPTIONS "PGBACKREST_STANZA=$STANZA" "PGBACKREST_PG1_PATH=$PGDATA" "PGBACKREST_PG1_PORT=$PGPORT" \
    ${server_socket:+"PGBACKREST_PG1_SOCKET_PATH=$server_socket"} \
    timeout --foreground "${pgbackrest_seconds:-0}" pgbackrest "$@"
}

# As pgbackrest_run, for a question that must not hang.
pgbackrest_ask() (
  pgbackrest_seconds=25
  pgbackrest_run --io-timeout=8 "$@"
)

# pgbackrest_work ARGUMENT...: reports its progress. Its last error is then in `tool_error`.
pgbackrest_work() {
  { tool_error=$({ pgbackrest_run --log-level-console=detail --log-level-stderr=off "$@" 2>&1 &&
    echo 'koi: success'; } | relay_pgbackrest); } 3>&1
}

relay_pgbackrest() {
  outcome=1 error=''
  while IFS= read -r line; do
    case $line in
      'koi: success') outcome=0 ;;
      *ERROR:*) error=${error:-${line#*ERROR: }} ;;
      *WARN:*) printf 'pgBackRest: %s\n' "${line#*WARN: }" >&3 ;;
      *' file '*'%)'*)
        line=${line%%%)*}
        read_clock
        [ "$now" -lt "${next_report:-0}" ] || echo "KOI_PROGRESS copied ${line##* } %" >&3
        [ "$now" -lt "${next_report:-0}" ] || next_report=$((now + 1000))
        ;;
    esac
  done
  printf %s "${error:-pgbackrest failed}"
  return "$outcome"
}

# Asks the repository. Sets `repository` to ok, missing (it has no such stanza) or the cause of a failure;
# `stanza_id`, `stanza_version` and `archive_id` for the stanza's current database; `archived` to the last
# WAL segment; and `backups` to lines of LABEL TYPE END-TIME TIMELINE END-LSN BYTES END-SEGMENT,
# the oldest first.
read_repository() {
  stanza_id='' stanza_version='' archive_id='' archived='' backups=''
  if ! capture pgbackrest_ask info --output=json; then
    info=$output$errors
    info=${info##*ERROR: }
    repository=${info%%"$NEWLINE"*}
    : "${repository:=it does not answer}"
    return 0
  fi
  # The keys of each object are sorted, and the lists are in the order of time.
  info=$(printf '%s\n' "$output" | grep -oE -e '"database":\{"id":[0-9]+' \
    -e '"id":"[0-9.]+-[0-9]+","max":[^,]*' \
    -e '"(label|type|version)":"[^"]*"|"(archive|lsn|timestamp)":\{[^}]*\}|\},"size":[0-9]+' \
    -e '\{"id":[0-9]+,"repo-key":[0-9]+,"system-id":[0-9]+|"code":[0-9]+|"message":"([^"\\]|\\.)*"' |
    awk -F '[":,{}]+' '
      $2 == "database" { database = $4 }
      $2 == "id" && $4 == "max" { max[$3] = $5 }
      $2 == "id" && $4 == "repo-key" && $5 == 1 { current = $3; system_id = $7; named = 1 }
      $2 == "version" && named { version = $3; named = 0 }
      $2 == "archive" { timeline = substr($6, 1, 8); segment = $6 }
      $2 == "size" { size = $3 }
      $2 == "label" { label = $3 }
      $2 == "lsn" { lsn = $6 }
      $2 == "timestamp" { time = $6 }
      $2 == "type" {
        of[++n] = database
        backup[n] = label " " $3 " " time " " timeline " " lsn " " size " " segment
      }
      $2 == "code" { code = $3 }
      $2 == "message" && code == 99 && failure == "" { failure = substr($0, 12, length($0) - 12) }
      END {
        sub(/\\n.*/, "", failure)
        print failure != "" ? failure : current == "" ? "missing" : "ok"
        id = version "-" current
        print system_id, version, id, max[id] == "null" ? "" : max[id]
        for (i = 1; i <= n; i++) if (of[i] == current) print backup[i]
      }')
  {
    read -r repository
    read -r stanza_id stanza_version archive_id archived
    backups=$(cat)
  } <<EOF
$info
EOF
}

# list_archive FOLDER PATTERN [OPTION...]: as capture, for a folder of the current database's archive.
list_archive() {
  listed=archive/$STANZA/$archive_id$1 pattern=$2
  shift 2
  capture pgbackrest_ask repo-ls --log-level-console=off --log-level-stderr=error "--filter=$pattern" \
    "$@" "$listed"
}

# Sets `highest_timeline` from the archive's history files. Needs read_repository.
read_highest_timeline() {
  list_archive '' '^[0-9A-F]{8}\.history$' || return 1
  output=${output##*"$NEWLINE"}
  highest_timeline=$((0x0${output%.history}))
  highest_timeline=$((highest_timeline > 1 ? highest_timeline : 1))
}

# repository_option NAME: prints what pgBackRest's configuration says, or its default.
repository_option() {
  pgbackrest_ask help info "$1" 2>/dev/null |
    sed -nE '/^(current|default|  repo1): / { s/^[a-z1 ]*: //p; q }'
}

# Fails with the cause unless this node can use the repository.
check_repository() {
  if [ -f pgbackrest.conf ]; then
    # It says that before it turns to the repository, which may hang.
    slip=$(pgbackrest_seconds=5 pgbackrest_run --log-level-console=warn info 2>&1 |
      sed -n 's/.*WARN: configuration file //p')
    [ -z "$slip" ] || fail "pgbackrest.conf $slip"
  fi
  read_repository
  case $repository in
    ok | missing) ;;
    *) fail "The repository of pgBackRest cannot be read: $repository" ;;
  esac
  if [ "$(repository_option repo-type)" = posix ] && [ -z "$(repository_option repo-host)" ]; then
    folder=$(repository_option repo1-path)
    { [ -d "$folder" ] && { [ -w "$folder" ] || ! writes_to_stanza; }; } ||
      fail "The repository of pgBackRest, $folder, is no folder that $(id -un) can write. Is it mounted?"
  fi
}

# Needs read_version.
check_pgbackrest_version() {
  release=$(pgbackrest version | awk -F '[ .]' '{ print $2 * 100 + $3 }')
  case $version in 15) least=41 ;; 16) least=46 ;; 17) least=52 ;; *) least=55 ;; esac
  [ "$release" -ge "2$least" ] || fail "PostgreSQL $version needs pgBackRest 2.$least or newer."
  [ "$release" -ge 255 ] || [ -z "$(repository_option repo-host)" ] ||
    fail "Backups to a repository host need pgBackRest 2.55 or newer."
}

# Sets `stanza_marker`. The data directory has that file once this repository has had its stanza, so that an
# empty mount point is not taken for a new repository.
name_stanza_marker() {
  stanza_marker=$({ echo "$STANZA" && cat pgbackrest.conf 2>/dev/null; } | cksum)
  stanza_marker=koi_stanza_${stanza_marker%% *}
}

# Creates the stanza. Needs read_repository, read_control and a primary. Sets `repository` anew.
# Only an order upgrades it: the backups of an unrelated, newer database would make the real ones expire.
prepare_stanza() {
  read_version
  if [ "$repository" = missing ]; then
    pgbackrest_work stanza-create || { repository=$tool_error && return 0; }
  elif [ -n "${KOI_ORDERED:-}" ] && [ "$repository" = ok ] && [ "$stanza_id" != "$system_id" ] &&
    [ "$stanza_version" -lt "$version" ]; then
    pgbackrest_work stanza-upgrade || { repository=$tool_error && return 0; }
  else
    return 0
  fi
  read_repository
  if find_server_process archiver; then kill -USR1 "$process"; fi # it would pause for a minute
}

# choose_backup HISTORY TIMELINE [SECONDS]: sets `backup`, `backup_time` and `backup_bytes` to the latest one
# that leads to this timeline, and has ended before that time; false if there is none.
choose_backup() {
  backup=
  while read -r label _ time on end bytes _; do
    [ -n "$bytes" ] && [ "$time" -lt "${3:-$((time + 1))}" ] || continue
    parse_lsn "$end"
    if is_in_history $((0x$on)) "$offset" "$1" "$2"; then
      backup=$label backup_time=$time backup_bytes=$bytes
    fi
  done <<EOF
$backups
EOF
  [ -n "$backup" ]
}

# restore_backup FOLDER [OPTION...]: the files of `backup`, without WAL.
# Never in place, whatever is configured. With --type=none, pgBackRest 2.55 would refuse a backup that does
# not lead to the archive's latest timeline.
restore_backup() {
  into=$1
  shift
  mkdir "$into" &&
    pgbackrest_work restore "--pg1-path=$into" "--set=$backup" --type=standby --target-timeline=current \
      --no-delta --no-link-all --reset-link-map "$@" &&
    sed -i '/^# Recovery settings generated by pgBackRest/,$d' "$into/postgresql.auto.conf"
}

# Sets `fetch_command` to a restore_command for this data directory; false if the node has none.
# Usage: find_fetch_command DATA
find_fetch_command() {
  if [ -n "${STANZA:-}" ]; then
    pgbackrest_command "$1"
    fetch_command="$command --no-archive-async archive-get %f \"%p\""
  else
    is_configuration_valid restore_command && fetch_command=$configured && [ -n "$fetch_command" ]
  fi
}
