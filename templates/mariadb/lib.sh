# shellcheck shell=sh source-path=SCRIPTDIR disable=SC2034,SC2154
# Finds and stops the local server. The guards run this when no Java may be able to start.
# Functions return their result in a variable, because a subshell or a program lengthens a failover.

set -eu
umask 077
export LC_ALL=C
# shellcheck source=../common.sh
. ./common.sh
# shellcheck source=../driver.sh
. ./driver.sh

MARIADB_DATA=${MARIADB_DATA%/}
STATE=$MARIADB_DATA/.koi
DRIVER_NAME=mariadb DRIVER_KEY=$MARIADB_DATA

has_server_name() {
  { read -r program <"/proc/$1/comm"; } 2>/dev/null &&
    { [ "$program" = mariadbd ] || [ "$program" = mysqld ]; }
}

# A server gives this lock up before it has ended, so its pid is remembered.
locks_data() {
  arguments=
  { read -r arguments <"/proc/$1/cmdline"; } 2>/dev/null || [ -n "$arguments" ] || return 1 # a zombie
  [ "$1" != "${lock_holder:-}" ] || return 0
  inode=$(stat -c %i "$MARIADB_DATA/aria_log_control" 2>/dev/null) || return 1
  device=$(findmnt -rno MAJ:MIN -T "$MARIADB_DATA" | tail -n 1)
  grep -q " $1 $(printf %02x:%02x "${device%:*}" "${device#*:}"):$inode " /proc/locks && lock_holder=$1
}

# The installation of an older package renames the data directory, also under a running server.
has_own_options() {
  arguments=
  [ "/proc/$1/ns/mnt" -ef /proc/self/ns/mnt ] || return 1
  { read -r arguments <"/proc/$1/cmdline"; } 2>/dev/null || :
  case $arguments in *"--defaults-file=$STATE/my.cnf"*) ;; *) return 1 ;; esac
}

# With --help the program enters the data directory, but opens no table. The script `units` runs it so.
prints_help() {
  arguments=
  { read -r arguments <"/proc/$1/cmdline"; } 2>/dev/null || :
  case $arguments in *--help* | *'-?'*) ;; *) return 1 ;; esac
  grep -qszxF -e --help -e '-?' "/proc/$1/cmdline"
}

# False for a zombie and for a reused pid. The working directory of a process with a capability is hidden,
# and Debian's unit gives the server one.
is_server_process() {
  if ! has_server_name "$1" || prints_help "$1"; then
    return 1
  elif [ -e "/proc/$1/cwd" ]; then
    [ "/proc/$1/cwd" -ef "$MARIADB_DATA" ] || has_own_options "$1"
  else
    kill -0 "$1" 2>/dev/null && locks_data "$1"
  fi
}

# Sets `pid` to the server that koi has started, if that runs.
find_own_server() {
  { read -r pid <"$STATE/pid"; } 2>/dev/null && is_server_process "$pid"
}

# Sets `pid` to a server in the data directory, whoever has started it.
find_server() {
  find_own_server && return 0
  for process in /proc/[0-9]*; do
    pid=${process#/proc/}
    if is_server_process "$pid"; then return 0; fi
  done
  return 1
}

# A standby that was just named is about to log in again. If the server ended meanwhile, that standby would
# lack the last commits, and koi would undo the move. Clients go on writing during this wait of up to 3 s.
AWAIT_STANDBYS="SET sql_mode = '', @attempts = 0;
DELIMITER //
WHILE (@attempts := @attempts + 1) <= 100 AND EXISTS (
  SELECT 1 FROM mysql.global_priv WHERE LEFT(User, 12) = 'koi_standby_' AND BINARY RTRIM(User) NOT IN
    (SELECT BINARY user FROM information_schema.processlist WHERE command = 'Binlog Dump'))
DO DO SLEEP(0.03); END WHILE //
DELIMITER ;"

# Sets `end_distant` to the SQL that ends the sessions of distant nodes, for which a shutdown would wait too.
# The server lists a session by the host's name if it can resolve one.
find_distant_sessions() {
  end_distant='' hosts=''
  for address in ${KOI_DISTANT_ADDRESSES:-}; do
    for host in $(timeout 0.2 getent hosts "$address" 2>/dev/null || :) "$address"; do
      case $host in
        *[!A-Za-z0-9.:_-]*) ;;
        *) case $hosts in *"'$host'"*) ;; *) hosts="$hosts,'$host'" ;; esac ;;
      esac
    done
  done
  [ -n "$hosts" ] || return 0
  end_distant="SET sql_mode = '';
DELIMITER //
BEGIN NOT ATOMIC
  DECLARE CONTINUE HANDLER FOR 1094 BEGIN END;
  FOR sender IN (SELECT id FROM information_schema.processlist WHERE command = 'Binlog Dump'
    AND LEFT(user, 12) <> 'koi_standby_' AND REGEXP_REPLACE(host, ':[0-9]+\$', '') IN (${hosts#,}))
  DO SET @ending = CONCAT('KILL CONNECTION ', sender.id); EXECUTE IMMEDIATE @ending; END FOR;
END //
DELIMITER ;"
}

major_version() {
  timeout 5 "$1" --no-defaults --version 2>/dev/null | sed -n 's/.* Ver \([0-9]*\.[0-9]*\)\..*/\1/p'
}

# Whether a package of another major version has replaced the program of the server `pid`. The new one is not
# certain to recover what this one leaves in its logs, so the shutdown must be clean (SAFETY Q11).
changes_version() {
  [ ! "/proc/$pid/exe" -ef "$MARIADBD" ] &&
    [ "$(major_version "/proc/$pid/exe")" != "$(major_version "$MARIADBD")" ]
}

# A clean shutdown writes all changed pages. This does most of that while clients go on, for up to 30 s.
WRITE_PAGES="SET GLOBAL innodb_io_capacity_max = 1000000, GLOBAL innodb_io_capacity = 1000000,
  GLOBAL innodb_max_dirty_pages_pct = 0, sql_mode = '', max_statement_time = 0, @attempts = 0;
DELIMITER //
WHILE (@attempts := @attempts + 1) <= 300 AND 1000 < (SELECT variable_value
  FROM information_schema.global_status WHERE variable_name = 'INNODB_BUFFER_POOL_PAGES_DIRTY')
DO DO SLEEP(0.1); END WHILE //
DELIMITER ;"

# shut_primary_down FAST_SHUTDOWN [SQL [SECONDS]]: a shutdown tells waiting clients that their commits
# succeeded, so it begins only when none waits and no other can (SAFETY Q6). The session keeps its lock until
# it is ended. The SQL prepares the shutdown, which also works without it, as when a full /tmp fails it.
shut_primary_down() {
  read -r socket <"$STATE/socket" || return 1
  client=${MARIADBD%/*}/../bin/mariadb
  [ -x "$client" ] || client=mariadb
  fast=$1 before=${2:-} seconds=$((5 + ${3:-0}))
  set -- "$client" --no-defaults --socket="$socket" --user="$(id -un)" --skip-ssl --skip-reconnect -NBne
  # Another server may have taken the socket.
  [ "$(timeout 5 "$@" 'SELECT @@datadir' 2>/dev/null)" -ef "$MARIADB_DATA" ] || return 1
  find_distant_sessions
  [ -z "$before" ] || timeout "$seconds" "$@" "$before" >/dev/null ||
    echo "The preparation of the shutdown has failed; shutting down without it"
  timeout 15 "$@" "
    SET lock_wait_timeout = 2, max_statement_time = 0; SET GLOBAL innodb_fast_shutdown = $fast;
    BACKUP STAGE START; BACKUP STAGE BLOCK_COMMIT;
$end_distant
    SHUTDOWN WAIT FOR ALL SLAVES;
    SELECT 'begun'; DO SLEEP(5)" 2>&1 | grep -qE '^begun|^ERROR (1053|1927|2006|2013) '
}

# A server that shuts down takes no query, so only its log can tell.
is_applying() {
  grep -aE '\[Note\] (Starting MariaDB|Slave SQL thread (initialized|exiting))' "$STATE/server.log" |
    tail -n 1 | grep -q 'thread initialized'
}

# shut_standby_down MILLISECONDS: a shutdown first waits for the applier, which can take hours. This then
# gives up early, since the relay log keeps the transaction (SAFETY Q3, Q10). Only InnoDB can roll it back.
shut_standby_down() {
  kill -TERM "$pid" 2>/dev/null || return 1
  if await_exit $(($1 < 5000 ? $1 : 5000)); then return 0; fi
  if [ "${ALLOW_OTHER_ENGINES:-}" != true ] && is_applying && ! changes_version; then return 1; fi
  await_exit $(($1 - 5000))
}

# stop_server move|stop|kill MILLISECONDS: no server is left on return.
stop_server() {
  # A server that gets SIGTERM while it starts may never end.
  if [ -e "$STATE/starting" ] && find_own_server; then set -- kill; fi
  if [ "$1" = kill ] || ! find_server; then
    :
  elif ! find_own_server; then
    find_server && kill -TERM "$pid" 2>/dev/null && await_exit $(($2 * 3 / 4)) || :
  elif [ ! -e "$MARIADB_DATA/koi_primary" ]; then
    shut_standby_down $(($2 * 3 / 4)) || :
  elif [ "$1" = move ] && [ "$2" -ge 90000 ] && changes_version; then
    shut_primary_down 1 "$WRITE_PAGES
$AWAIT_STANDBYS" 30 && await_exit $(($2 - 60000)) || :
  elif [ "$1" = move ]; then
    # It starts again at once, so the next master need not wait until InnoDB has written its pages.
    shut_primary_down 2 "$AWAIT_STANDBYS" && await_exit $(($2 / 2 < 5000 ? $2 / 2 : 5000)) || :
  else
    shut_primary_down 1 && await_exit $(($2 * 3 / 4)) || :
  fi
  while find_server; do
    kill -KILL "$pid" 2>/dev/null || : # it has just ended
    [ "$1" = kill ] || echo "MariaDB did not shut down; killing it"
    until await_exit 1000; do :; done
  done
  if [ -s "$STATE/pid" ]; then : >"$STATE/pid"; fi # it did not end by itself
}
