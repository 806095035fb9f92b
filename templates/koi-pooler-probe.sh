# shellcheck shell=sh
# The probe of PostgreSQL's master through a pooler, which the scripts of both templates make.

# probe_pooler PSQL ADDRESS PORT: ends the script with the cause, unless a new client reaches a primary.
probe_pooler() {
  read -r PGPASSWORD <secrets/pooler || [ -n "$PGPASSWORD" ]
  seconds=$((KOI_TIMEOUT_MS / 1000 - 1))
  export PGPASSWORD PGCONNECT_TIMEOUT=$((seconds < 2 ? 2 : seconds)) PGGSSENCMODE=disable LC_ALL=C
  unset PGOPTIONS # PgBouncer refuses them
  answer=$(
    exec "$1" -XqAtw -h "$2" -p "$3" -U koi_pooler -d "dbname=koi_pooler_probe application_name='koi probe'" \
      -c 'SELECT pg_catalog.pg_is_in_recovery()' 2>&1
  ) || case $? in 126 | 127) printf '%s\n' "$answer" >&2 && exit 126 ;; esac
  case $answer in
    f | *"
f") return 0 ;;
    t | *"
t") fail "PgBouncer at $2 leads to a standby" ;;
    *'No route to host'*) fail "no machine answers for $2, or a firewall rejects port $3" ;;
    *'Connection refused'*) fail "$2 answers, but refuses connections to port $3" ;;
    *'timeout expired'*)
      fail "port $3 of $2 does not answer: a firewall drops it, or PgBouncer gets no answer from the master"
      ;;
    *'login rejected'*)
      fail "PgBouncer at $2 does not admit $KOI_NODE; add its network to the database's peers"
      ;;
  esac
  cause=$(printf '%s\n' "$answer" | head -n 1)
  fail_quoting "PgBouncer at $2 fails the probe" "$cause"
}
