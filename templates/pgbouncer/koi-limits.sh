# shellcheck shell=bash disable=SC2154
# The limits and states in which PgBouncer turns clients away.

# Sets `file_limit`. At that limit the console does not answer either, and a lookup needs a few files.
lacks_files() {
  local open=("/proc/$server_pid/fd/"*)
  [[ $(<"/proc/$server_pid/limits") =~ open\ files\ +([0-9]+) ]] || return 1
  file_limit=${BASH_REMATCH[1]}
  ((${#open[@]} + 3 > file_limit))
}

report_file_limit() {
  echo "KOI_PROBLEM [PGBOUNCER_AT_LIMIT critical] PgBouncer turns clients away: it has reached its limit of" \
    "$file_limit open files"
  echo "KOI_ADVICE raise LimitNOFILE of koinode.service and restart that, or lower max_client_conn"
}

# report_client_limit TABLES: of SHOW LISTS and SHOW CONFIG. They count the session that has asked.
report_client_limit() {
  local limit
  [[ $1 =~ max_client_conn\|([0-9]+) ]] && limit=${BASH_REMATCH[1]} || return 0
  [[ $1 =~ used_clients\|([0-9]+) ]] && ((BASH_REMATCH[1] > limit)) || return 0
  echo "KOI_PROBLEM [PGBOUNCER_AT_LIMIT critical] PgBouncer turns clients away: it has $limit, its" \
    "max_client_conn"
  echo "KOI_ADVICE raise max_client_conn in the service's settings, or find the client that leaks connections"
}

# report_disabled TABLES: the last two columns of SHOW DATABASES are `paused` and `disabled`.
report_disabled() {
  local row=$'\n''([^|'$'\n'']+)(\|[^|'$'\n'']*){8,}\|[01]\|1'$'\n'
  [[ $'\n'$1$'\n' =~ $row ]] || return 0
  echo "KOI_PROBLEM [PGBOUNCER_DATABASE_DISABLED critical] PgBouncer turns the clients of the database" \
    "${BASH_REMATCH[1]} away, because it is disabled"
  echo "KOI_ADVICE when you are done, give ENABLE with that name on its console"
}
