# shellcheck shell=sh disable=SC2034,SC2154
# The server's configuration. It starts with $STATE/postgresql.conf, which includes the administrator's
# postgresql.conf between the template's defaults and the settings that replication depends on.

# No standby has this name. A server that is not promoted has it as its synchronous standby, so that the
# flag in shared memory that makes commits wait is set long before the promotion.
NO_STANDBY='ANY 1 (koi)'

# setting NAME VALUE: prints a line of postgresql.conf.
setting() {
  quote "$2"
  printf '%s = %s\n' "$1" "$quoted"
}

write_main_settings() {
  {
    echo "# Written by koi at each start. Make your changes in the postgresql.conf that it includes."
    setting hba_file "$CONFIG_DIR/pg_hba.conf"
    setting ident_file "$CONFIG_DIR/pg_ident.conf"
    setting max_slot_wal_keep_size 8GB
    setting wal_keep_size 512MB
    setting wal_sender_timeout 15s
    setting wal_receiver_timeout 15s
    setting wal_retrieve_retry_interval 1s
    setting include_if_exists "$CONFIG_DIR/postgresql.conf"
    setting include "$STATE/role.conf"
  } >"$STATE/postgresql.conf"
}

# write_role_settings SYNCHRONOUS_STANDBY_NAMES [PRIMARY_CONNINFO SLOT]
write_role_settings() {
  {
    setting primary_conninfo "${2:-}"
    setting primary_slot_name "${3:-}"
    setting synchronous_standby_names "$1"
  } >"$STATE/role.conf.new"
  mv -f "$STATE/role.conf.new" "$STATE/role.conf"
  remove_overrides
}

# Whether the settings name a primary.
is_attached() {
  [ -f "$STATE/role.conf" ] && read -r line <"$STATE/role.conf" && [ "$line" != "primary_conninfo = ''" ]
}

# ALTER SYSTEM and `pg_basebackup -R` write to postgresql.auto.conf, which overrides every other file.
has_overrides() {
  [ -f "$PGDATA/postgresql.auto.conf" ] || return 1
  while IFS=' =	' read -r key _ || [ -n "$key" ]; do
    case $key in primary_conninfo | primary_slot_name | synchronous_standby_names) return 0 ;; esac
  done <"$PGDATA/postgresql.auto.conf"
  return 1
}

remove_overrides() {
  has_overrides || return 0
  echo "Removing the replication settings from $PGDATA/postgresql.auto.conf: koi manages them" >&2
  sed -i -E '/^\s*(primary_conninfo|primary_slot_name|synchronous_standby_names)\b/d' \
    "$PGDATA/postgresql.auto.conf"
}

# Sets `sync_names` (separated by commas) and `sync_setting` from KOI_SYNC_STANDBYS and KOI_SYNC_REPLICAS.
read_sync_request() {
  sync_names=
  set -f
  for node in $KOI_SYNC_STANDBYS; do
    standby_name "$node"
    sync_names=${sync_names:+$sync_names,}$name
  done
  set +f
  if [ "$KOI_SYNC_REPLICAS" -eq 0 ]; then
    sync_setting=
    : >"$STATE/asynchronous" # for the next `sync`
  else
    sync_setting="ANY $KOI_SYNC_REPLICAS (${sync_names:-koi})"
  fi
}

# For psql, with the variable sync_setting. A reload does nothing if any configuration file has an error.
REQUIRE_SYNC_SETTING="
SET koi.expected = :'sync_setting';
DO \$\$ BEGIN
  IF current_setting('synchronous_standby_names') <> current_setting('koi.expected') THEN
    RAISE 'PostgreSQL did not reload its configuration: %', (SELECT string_agg(
      concat_ws(': ', sourcefile, sourceline, error), '; ') FROM pg_file_settings WHERE error IS NOT NULL);
  END IF;
END \$\$;"

# Keeps the lines that end in "# koi" current: replication first, so that no other rule hides it, and
# applications last, so that the administrator's rules win.
write_access_rules() {
  rules=$("$POSTGRES" -D "$PGDATA" -c "config_file=$STATE/postgresql.conf" -C hba_file) ||
    fail "PostgreSQL rejects its configuration. Correct $CONFIG_DIR/postgresql.conf."
  rules=$(readlink -m "$rules")
  [ -e "$rules" ] || echo 'local all all peer' >"$rules"
  {
    for network in ${PEER_NETWORKS:-samenet}; do
      echo "host replication,postgres $REPLICATION_ROLE $network scram-sha-256 # koi"
    done
    echo "host replication,all $REPLICATION_ROLE all reject # koi"
    awk '!/ # koi$/' "$rules"
    for network in ${CLIENT_NETWORKS:-samenet}; do
      echo "host all all $network scram-sha-256 # koi"
    done
  } >"$STATE/pg_hba.conf"
  if ! cmp -s "$STATE/pg_hba.conf" "$rules"; then
    cp -p "$rules" "$rules.new" || fail "Cannot add the replication rules to $rules: its folder is read-only"
    cat "$STATE/pg_hba.conf" >"$rules.new"
    sync "$rules.new"
    mv -f "$rules.new" "$rules"
  fi
}

# Debian starts a cluster at boot unless its start.conf says otherwise.
disable_autostart() {
  if [ -f "$CONFIG_DIR/start.conf" ] && grep -q '^\s*auto\b' "$CONFIG_DIR/start.conf"; then
    sed -i 's/^\s*auto\b/manual/' "$CONFIG_DIR/start.conf"
    echo "Changed $CONFIG_DIR/start.conf to manual: koi starts this cluster now"
  fi
}
