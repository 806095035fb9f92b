# shellcheck shell=sh disable=SC2034
# Parameters, paths and small functions that every script of the template needs. Sourcing changes nothing.
# Most functions return their result in a variable, because a subshell or a program lengthens a failover.

set -eu
umask 077
export LC_ALL=C # the tools' output is parsed

REPLICATION_ROLE=koi_replication
NEWLINE='
'

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

if [ -L "$POSTGRES" ]; then POSTGRES=$(readlink -f "$POSTGRES"); fi
BIN=${POSTGRES%/*}
# Where the packages of Debian, PGDG and RHEL have their data. The last two have one unit that runs it.
PACKAGE_DATA='' RPM_UNIT=''
case $BIN in
  /usr/lib/postgresql/*/bin)
    version=${BIN#/usr/lib/postgresql/}
    PACKAGE_DATA=/var/lib/postgresql/${version%/bin}/main
    ;;
  /usr/pgsql-*/bin)
    version=${BIN#/usr/pgsql-}
    PACKAGE_DATA=/var/lib/pgsql/${version%/bin}/data RPM_UNIT=postgresql-${version%/bin}.service
    ;;
  *)
    if [ "$BIN" -ef /usr/bin ] && [ -d /var/lib/pgsql ]; then
      PACKAGE_DATA=/var/lib/pgsql/data RPM_UNIT=postgresql.service
    fi
    ;;
esac
GIVEN_DATA=${PGDATA:-}
[ -n "${PGDATA:=$PACKAGE_DATA}" ] ||
  fail "$POSTGRES is not from Debian, PGDG or RHEL, so there is no default data directory. Give data=FOLDER."
PGDATA=${PGDATA%/}
DEBIAN_CONFIG=/etc/postgresql/${PGDATA#/var/lib/postgresql/}
if [ -z "${CONFIG_DIR:-}" ] && [ -f "$DEBIAN_CONFIG/postgresql.conf" ]; then
  CONFIG_DIR=$DEBIAN_CONFIG
fi
if [ -L "$PGDATA" ]; then
  PGDATA=$(readlink -m "$PGDATA") # it is the directory that gets renamed, not the link
fi
: "${CONFIG_DIR:=$PGDATA}"

# What belongs to this node stays outside the data directory, which a clone or a rewind replaces.
STATE=$PGDATA.koi
RESTORED=$STATE/restored
# Exists from a promotion until a standby has the new timeline. Another node could choose the same number
# until then, so pgBackRest's archive gets nothing of it.
UNSHARED=$STATE/unshared
# See catchup.sh.
FETCHING=$STATE/fetching
# Exists while the data directory is about to be replaced, and has nothing that the master lacks.
REDUNDANT=$STATE/redundant
: "${LOGICAL_SLOTS:=false}"
: "${REHEARSAL:=false}"
if [ -d /var/log/postgresql ] && [ -w /var/log/postgresql ] && [ "$CONFIG_DIR" = "$DEBIAN_CONFIG" ]; then
  LOG=${DEBIAN_CONFIG%/*}
  LOG=/var/log/postgresql/postgresql-${LOG##*/}-${DEBIAN_CONFIG##*/}.log
else
  LOG=$STATE/server.log
fi
SERVER_OUTPUT=$LOG

# Sets LOG to the file with the server's latest messages. PGDG and RHEL turn the logging collector on.
find_log() {
  LOG=$SERVER_OUTPUT
  { read -r log_format collected <"$PGDATA/current_logfiles"; } 2>/dev/null || return 0
  case $collected in /*) ;; *) collected=$PGDATA/$collected ;; esac
  if [ "$log_format" = stderr ] && [ -f "$collected" ] && ! [ "$LOG" -nt "$collected" ]; then
    LOG=$collected
  fi
}
find_log

# Sets `unit_data` to the data directory of RPM_UNIT, which a drop-in may have changed. False without one.
find_unit_data() {
  [ -n "$RPM_UNIT" ] && [ -d /run/systemd/system ] || return 1
  unit_data=$(systemctl show --value -p Environment "$RPM_UNIT" | tr ' ' '\n' | sed -n 's/^PGDATA=//p')
  [ -n "$unit_data" ] && unit_data=$(readlink -m "$unit_data")
}

# The checks do not depend on what is set for the role or the database.
QUERY_OPTIONS='-c search_path=pg_catalog -c statement_timeout=0 -c lock_timeout=0'
QUERY_OPTIONS="$QUERY_OPTIONS -c client_min_messages=warning -c jit=off -c role=none"
QUERY_OPTIONS="$QUERY_OPTIONS -c default_transaction_isolation=read\\ committed"
QUERY_OPTIONS="$QUERY_OPTIONS -c idle_session_timeout=0 -c idle_in_transaction_session_timeout=0"
QUERY_OPTIONS="$QUERY_OPTIONS -c standard_conforming_strings=on"
if { read -r version <"$PGDATA/PG_VERSION" && [ "$version" -ge 17 ]; } 2>/dev/null; then
  QUERY_OPTIONS="$QUERY_OPTIONS -c transaction_timeout=0"
fi
export PGOPTIONS="$QUERY_OPTIONS -c default_transaction_read_only=off"

# How long recovery, replication or archiving may stand still before that is reported.
STALL_LIMIT_MS=$((${STALL_SECONDS:-20} * 1000))

# Sets `now` to the milliseconds since boot.
read_clock() {
  read -r now _ </proc/uptime
  now=$((${now%.*} * 1000 + (1${now#*.} - 100) * 10))
}

# capture COMMAND...: sets `output` to its standard output, and `errors` to its standard error. A warning
# must not be taken for a part of the answer, nor for the cause of a failure. It needs no room on a disk.
capture() {
  capture_code=0
  errors=$({
    output=$("$@") || capture_code=$?
    printf '<koi output>%s' "$output"
    exit "$capture_code"
  } 2>&1) || capture_code=$?
  output=${errors#*<koi output>} errors=${errors%%<koi output>*}
  [ "$capture_code" != 0 ] || return 0
  errors=$(printf %s "$errors" | awk '!/^(DETAIL|HINT):/ { warning = /^WARNING:/ } !warning')
  return "$capture_code"
}

# Whether this cluster archives into pgBackRest's stanza. A rehearsal only restores from it.
writes_to_stanza() {
  [ -n "${STANZA:-}" ] && [ "$REHEARSAL" = false ]
}

# seconds MILLISECONDS: prints them as `timeout` wants them.
seconds() {
  printf '%d.%03d' $(($1 / 1000)) $(($1 % 1000))
}

# quote TEXT: sets `quoted` to a string literal of postgresql.conf or of a connection string.
quote() {
  quoted=
  unquoted=$1
  while plain=${unquoted%%[\\\']*} && [ "$plain" != "$unquoted" ]; do
    unquoted=${unquoted#"$plain"}
    quoted=$quoted$plain\\${unquoted%"${unquoted#?}"}
    unquoted=${unquoted#?}
  done
  quoted="'$quoted$unquoted'"
}

# standby_name NODE: sets `name` to the node's slot name and application_name, which has only [a-z0-9_].
standby_name() {
  case $1 in
    *[!a-z0-9-]* | -* | ??????????????????????????????????????????????????*)
      name=$(printf %s "$1" | sha256sum)
      name=$(printf 'koi__%.24s' "$name")
      ;;
    *)
      name=koi_$1
      while [ "${name#*-}" != "$name" ]; do name=${name%%-*}_${name#*-}; done
      ;;
  esac
}

# Sets `version` to the major version of the server program.
read_version() {
  version=$("$POSTGRES" --version)
  version=${version#*) }
  version=${version%%[!0-9]*}
}

# run_initdb FOLDER [OPTION...]
run_initdb() {
  if [ "${CHECKSUMS:-true}" = true ]; then
    set -- "$@" --data-checksums
  elif read_version && [ "$version" -ge 18 ]; then
    set -- "$@" --no-data-checksums
  fi
  "$BIN/initdb" "--encoding=${ENCODING:-UTF8}" "--locale=${LOCALE:-C.UTF-8}" --auth-local=peer \
    --auth-host=scram-sha-256 --no-instructions -D "$@" >/dev/null
}

has_database() {
  [ -f "$PGDATA/PG_VERSION" ] && [ -f "$PGDATA/global/pg_control" ]
}

# From the start of a clone or a rewind until the server has reached a consistent state with the result.
is_incomplete() {
  [ -e "$STATE/incomplete" ]
}

# Whether it is a restored backup, a clone or a rewound copy that still needs WAL. Needs read_control.
is_unfinished_backup() {
  [ -e "$PGDATA/backup_label" ] || [ "$backup_start" != 0/0 ]
}

# Commits may have been acknowledged without a standby; see synchronous.sh. An empty file needs no space.
mark_unprotected() {
  : >"$STATE/unprotected"
}

# Whether the database was a primary outside koi, and koi has not promoted it. It then has a history of its
# own even if it shares the system identifier with others, as on machines that were made from one image.
is_independent() {
  [ ! -e "$PGDATA/koi_promoted" ] &&
    { [ -e "$PGDATA/koi_independent" ] || [ ! -e "$PGDATA/standby.signal" ]; }
}

# See keep_reserve.
release_reserve() {
  if [ -e "$STATE/reserve" ]; then rm -f "$STATE/reserve"; fi
}

is_empty() {
  for entry in "$1"/* "$1"/.[!.]*; do
    if [ -e "$entry" ]; then return 1; fi
  done
}

# Sets the variables below from the control file.
read_control() {
  control=$("$BIN/pg_controldata" -D "$PGDATA") || fail "Cannot read the control file in $PGDATA"
  control_limits=
  while IFS=: read -r label value; do
    value=${value#"${value%%[! ]*}"}
    case $label in
      WARNING) fail "The control file in $PGDATA is damaged, or of another PostgreSQL version: $value" ;;
      'Database cluster state') control_state=$value ;;
      'Database system identifier') system_id=$value ;;
      'Latest checkpoint location') checkpoint=$value ;;
      "Latest checkpoint's TimeLineID") checkpoint_timeline=$value ;;
      "Latest checkpoint's REDO location") redo=$value ;;
      'Minimum recovery ending location') min_recovery=$value ;;
      "Min recovery ending loc's timeline") min_recovery_timeline=$value ;;
      'Backup start location') backup_start=$value ;;
      'Bytes per WAL segment') segment_size=$value ;;
      'max_prepared_xacts setting') control_limits="$control_limits max_prepared_transactions=$value" ;;
      'max_locks_per_xact setting') control_limits="$control_limits max_locks_per_transaction=$value" ;;
      max_*' setting') control_limits="$control_limits ${label% setting}=$value" ;;
    esac
  done <<EOF
$control
EOF
}

# run_psql SECONDS CONNINFO [OPTION...]: runs standard input, prints rows as fields separated by spaces.
# A replication connection also runs SQL, and does not count against max_connections. 0 seconds: no limit.
run_psql() {
  psql_seconds=$1 psql_target=$2
  shift 2
  timeout --foreground "$psql_seconds" "$BIN/psql" -XqAtw -F ' ' -v ON_ERROR_STOP=1 "$@" \
    -d "$psql_target dbname=postgres replication=database application_name='koi check'"
}
