# shellcheck shell=sh disable=SC2034,SC2154
# What all nodes share: the service's `settings`, its pg_hba.conf, and the settings that follow from its
# parameters. They go before the node's own files.

MANAGED_SETTINGS='port|listen_addresses|hot_standby|wal_log_hints|full_page_writes|restart_after_crash'
MANAGED_SETTINGS="$MANAGED_SETTINGS|recovery_min_apply_delay|recovery_target.*|promote_trigger_file"
MANAGED_SETTINGS="$MANAGED_SETTINGS|primary_conninfo|primary_slot_name|synchronous_standby_names"
MANAGED_SETTINGS="$MANAGED_SETTINGS|data_directory|config_file|hba_file|ident_file|include.*"
[ -z "${STANZA:-}" ] || MANAGED_SETTINGS="$MANAGED_SETTINGS|archive_command|archive_library|archive_mode"
[ "$LOGICAL_SLOTS" = false ] || MANAGED_SETTINGS="$MANAGED_SETTINGS|wal_level|synchronized_standby_slots"

# shell_quote TEXT: sets `quoted` to one word of a command that PostgreSQL runs, in which % is special.
shell_quote() {
  quoted=\'$(printf '%s\n' "$1" | sed -e "s/'/'\\\\''/g" -e 's/%/%%/g')\'
}

# pgbackrest_command DATA: sets `command` to the call of pgBackRest that the server of this directory makes.
# Without DATA it names the server's working directory, which stays right after a major upgrade.
pgbackrest_command() {
  if [ $# = 0 ]; then quoted=\"\$PWD\"; else shell_quote "$1"; fi
  command="pgbackrest --stanza=$STANZA --pg1-path=$quoted"
  if [ -f pgbackrest.conf ]; then
    shell_quote "$PWD/pgbackrest.conf"
    command="$command --config=$quoted"
  fi
}

# The wait ends with the archiver, or it would archive the file after this node has become a standby.
print_archive_command() (
  pgbackrest_command "$PGDATA"
  shell_quote "$UNSHARED"
  printf '%s; %s\n' "while test -e $quoted; do sleep 0.2; test -e /proc/\$PPID/cwd || exit 1; done" \
    "exec $command archive-push %p"
)

print_cluster_settings() {
  if writes_to_stanza; then
    setting archive_mode on
    setting archive_library ''
    setting archive_command "$(print_archive_command)"
  elif [ "$REHEARSAL" = true ]; then
    setting archive_mode off
    # A restored subscription would take the changes from production's slot on the publisher.
    setting max_logical_replication_workers 0
  fi
  if [ -n "${TLS_CERT:-}" ]; then
    setting ssl on
    setting ssl_cert_file "$TLS_CERT"
    setting ssl_key_file "${TLS_KEY:-}"
  fi
  if [ "$LOGICAL_SLOTS" = true ]; then
    setting wal_level logical
    setting sync_replication_slots on
    setting hot_standby_feedback on
  fi
  [ -n "${KOI_SETTINGS:-}" ] || return 0
  printf %s "$KOI_SETTINGS" | grep -viE "^($MANAGED_SETTINGS)=" |
    sed -e "s/[\\\\']/\\\\&/g" -e "s/=/ = '/" -e "s/\$/'/"
}

# Sets `managed` to the names in `settings` that koi sets itself, and ignores; false if there is none.
find_managed_settings() {
  [ -n "${KOI_SETTINGS:-}" ] || return 1
  managed=$(printf %s "$KOI_SETTINGS" | grep -iE "^($MANAGED_SETTINGS)=" | cut -d = -f 1 | paste -sd ' ')
  [ -n "$managed" ]
}

# Prints koi's lines at the top of pg_hba.conf. Replication is first, so that no other rule hides it.
print_first_rules() {
  kind=host
  [ -z "${TLS_CA:-}" ] || kind=hostssl
  for network in ${PEER_NETWORKS:-samenet}; do
    echo "$kind replication,postgres $REPLICATION_ROLE $network scram-sha-256 # koi"
  done
  echo "host replication,all $REPLICATION_ROLE all reject # koi"
  [ -f pg_hba.conf ] || return 0
  echo "local all \"$(id -un)\" peer # koi"
  awk '
    NR == 1 { sub(/^\357\273\277/, "") }
    { sub(/\r$/, ""); rule = rule $0 }
    sub(/\\$/, "", rule) { next }
    rule !~ /^[ \t]*(#|$)/ { print rule " # koi" }
    { rule = "" }' pg_hba.conf
}

# Prints those at its end, where the administrator's rules win. The service's own rules replace the default.
print_last_rules() {
  if [ -f pg_hba.conf ] && [ -z "${CLIENT_NETWORKS:-}" ]; then return 0; fi
  for network in ${CLIENT_NETWORKS:-samenet}; do
    echo "host all all $network scram-sha-256 # koi"
  done
}

# replication_host NODE: sets `host` to its entry in the parameter `hosts`; false if it has none.
replication_host() {
  pairs=,${REPLICATION_HOSTS:-},
  case $pairs in *",$1="*) ;; *) return 1 ;; esac
  host=${pairs#*",$1="}
  host=${host%%,*}
}
