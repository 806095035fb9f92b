# shellcheck shell=sh disable=SC2034,SC2154
# The server's configuration. It starts with $STATE/postgresql.conf, which includes the administrator's
# postgresql.conf between the template's defaults and the settings that replication depends on.

# shellcheck source-path=SCRIPTDIR
. ./cluster.sh

# No standby has this name. A server that is not promoted has it as its synchronous standby, so that the
# flag in shared memory that makes commits wait is set long before the promotion.
NO_STANDBY='ANY 1 (koi)'

# setting NAME VALUE: prints a line of postgresql.conf.
setting() {
  quote "$2"
  printf '%s = %s\n' "$1" "$quoted"
}

print_main_settings() {
  echo "# Written by koi at each start. Make your changes in the postgresql.conf that it includes."
  setting hba_file "$CONFIG_DIR/pg_hba.conf"
  setting ident_file "$CONFIG_DIR/pg_ident.conf"
  setting max_slot_wal_keep_size 8GB
  setting wal_keep_size 512MB
  setting wal_sender_timeout 15s
  setting wal_receiver_timeout 15s
  setting wal_retrieve_retry_interval 1s
  [ -z "${STANZA:-}" ] || setting archive_timeout 60s
  setting include_if_exists "$CONFIG_DIR/postgresql.conf"
  print_cluster_settings
  setting include "$STATE/role.conf"
}

write_main_settings() {
  print_main_settings >"$STATE/postgresql.conf"
}

# Debian's postgresql.conf includes this folder, so a server that is started by hand gets the settings too.
DROP_IN=$CONFIG_DIR/conf.d/zz-koi.conf

write_drop_in() {
  [ "$CONFIG_DIR" != "$PGDATA" ] && [ -w "${DROP_IN%/*}" ] || return 0
  drop_in=$(
    echo "# Written by koi, and removed when it stops the service. With it, commits wait for koi's standbys."
    setting listen_addresses "$LISTEN"
    setting port "$PGPORT"
    setting wal_log_hints on
    setting include_if_exists "$STATE/role.conf"
  )
  # Half a file would keep the server from starting.
  if ! (umask 022 && printf '%s\n' "$drop_in" >"$DROP_IN.new" && mv -f "$DROP_IN.new" "$DROP_IN"); then
    echo "Cannot write $DROP_IN" >&2
  fi
}

# write_role_settings SYNCHRONOUS_STANDBY_NAMES [PRIMARY_CONNINFO SLOT]
write_role_settings() {
  if ! print_role_settings "$@" >"$STATE/role.conf.new" 2>/dev/null; then
    release_reserve
    print_role_settings "$@" >"$STATE/role.conf.new"
  fi
  mv -f "$STATE/role.conf.new" "$STATE/role.conf"
  if is_running && ! is_managed; then pin_sync_setting "$1"; else remove_overrides; fi
}

print_role_settings() {
  setting primary_conninfo "${2:-}" && setting primary_slot_name "${3:-}" &&
    setting synchronous_standby_names "$1" || return 1
  # No consumer of a logical slot may get ahead of the standbys.
  if [ "$LOGICAL_SLOTS" = true ] && [ "$1" != "$NO_STANDBY" ]; then
    setting synchronized_standby_slots "${sync_names:-}"
  fi
}

# Sets `role_sync` to the synchronous_standby_names that was written last. It has nothing that needs quoting.
read_role_sync() {
  { { read -r _ && read -r _ && read -r role_sync; } <"$STATE/role.conf"; } 2>/dev/null || return 1
  role_sync=${role_sync#*\'}
  role_sync=${role_sync%\'}
}

# Whether the settings name a primary.
is_attached() {
  [ -f "$STATE/role.conf" ] && read -r line <"$STATE/role.conf" && [ "$line" != "primary_conninfo = ''" ]
}

# ALTER SYSTEM and `pg_basebackup -R` write to postgresql.auto.conf, which overrides every other file.
# Sets `sync_overridden`.
has_overrides() {
  sync_overridden=false overridden=false
  [ -f "$PGDATA/postgresql.auto.conf" ] || return 1
  while IFS=' =	' read -r key _ || [ -n "$key" ]; do
    case $key in
      primary_conninfo | primary_slot_name) overridden=true ;;
      synchronous_standby_names) overridden=true sync_overridden=true ;;
    esac
  done <"$PGDATA/postgresql.auto.conf"
  "$overridden"
}

OVERRIDES='/^\s*(primary_conninfo|primary_slot_name|synchronous_standby_names)\b/Id'

remove_overrides() {
  has_overrides || return 0
  echo "Removing the replication settings from $PGDATA/postgresql.auto.conf: koi manages them" >&2
  sed -i -E "$OVERRIDES" "$PGDATA/postgresql.auto.conf"
}

# pin_sync_setting VALUE: for a server that was started by hand, and may read none of koi's files.
pin_sync_setting() {
  : >"$STATE/pinned"
  touch "$PGDATA/postgresql.auto.conf"
  {
    sed -E -e "$OVERRIDES" "$PGDATA/postgresql.auto.conf"
    echo
    setting synchronous_standby_names "$1"
  } >"$STATE/auto.conf.$$"
  mv -f "$STATE/auto.conf.$$" "$PGDATA/postgresql.auto.conf"
}

# Afterwards a server that is started by hand has only the administrator's settings.
remove_outside_settings() {
  rm -f "$DROP_IN"
  if [ -e "$STATE/pinned" ]; then
    remove_overrides
    rm "$STATE/pinned"
  fi
}

# is_configuration_valid [NAME [FILE]]: sets `configured` to the value that the server would start with, or
# `configuration_error` to the first fault and its place.
is_configuration_valid() {
  set -- "$POSTGRES" -D "$PGDATA" -c "config_file=${2:-$STATE/postgresql.conf}" -C "${1:-port}"
  configured=$("$@" 2>/dev/null) && return 0
  configuration_error=$("$@" 2>&1 | awk '
    sub(/.*(LOG|FATAL):  /, "") && (cause == "" || /contains errors/ && cause !~ /in file/) {
      cause = cause == "" ? $0 : cause "; " $0
    }
    { last = $0 }
    END { print cause == "" ? last : cause }')
  return 1
}

# read_setting NAME: sets `configured`.
read_setting() {
  is_configuration_valid "$1" || fail "PostgreSQL rejects its configuration: $configuration_error"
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
    RAISE 'PostgreSQL did not reload synchronous_standby_names';
  END IF;
END \$\$;"

# Keeps the lines that end in "# koi" current.
write_access_rules() {
  read_setting hba_file
  rules=$(readlink -m "$configured")
  [ -e "$rules" ] || echo 'local all all peer' >"$rules"
  {
    print_first_rules || fail "Cannot read the service's pg_hba.conf"
    awk '!/ # koi$/' "$rules" || fail "Cannot copy the rules of $rules"
    print_last_rules
  } >"$STATE/pg_hba.conf" || fail "Cannot write $STATE/pg_hba.conf"
  if ! cmp -s "$STATE/pg_hba.conf" "$rules"; then
    cp -p "$rules" "$rules.new" || fail "Cannot add the replication rules to $rules: its folder is read-only"
    { cat "$STATE/pg_hba.conf" >"$rules.new" && sync "$rules.new" && mv -f "$rules.new" "$rules"; } ||
      fail "Cannot write $rules"
  fi
}

# Debian starts a cluster at boot unless its start.conf says otherwise.
disable_autostart() {
  if [ -f "$CONFIG_DIR/start.conf" ] && grep -q '^\s*auto\b' "$CONFIG_DIR/start.conf"; then
    sed -i 's/^\s*auto\b/manual/' "$CONFIG_DIR/start.conf"
    echo "Changed $CONFIG_DIR/start.conf to manual: koi starts this cluster now"
  fi
}
