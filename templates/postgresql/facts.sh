# shellcheck shell=sh disable=SC2034,SC2154
# What `status` says about pending restarts, settings, certificates, collations and logical slots.
# The server is asked every 10 s.

# Stores the answer of facts.sql. False if the server does not answer; sets `configuration_error`.
ask_facts() {
  shared=
  [ -z "${KOI_SETTINGS:-}" ] || shared=$(printf %s "$KOI_SETTINGS" | cut -d = -f 1 | paste -sd ,)
  [ -z "${STANZA:-}" ] || shared=$shared,archive_command,archive_library,archive_mode
  facts=$(sql 5 -f facts.sql -v "shared=$shared" -v "logical_slots=$LOGICAL_SLOTS" \
    -v "patroni_runs=$PATRONI_RUNS" -v "local_setting=${STANZA:+archive_command}" \
    2>/dev/null </dev/null) || return 1
  configuration_error=
  case $facts in 'hba '*) configuration_error=${facts%%"$NEWLINE"*} ;; esac
  configuration_error=${configuration_error#hba }
  if is_managed && ! print_main_settings | cmp -s - "$STATE/postgresql.conf"; then
    facts="$facts${NEWLINE}unapplied"
  fi
  if find_managed_settings; then facts="$facts${NEWLINE}managed $managed"; fi
  rules=${facts#*"${NEWLINE}rules "} loaded=${facts%%"${NEWLINE}rules "*}
  facts="own_rules $(print_own_rules "${rules%%"$NEWLINE"*}" | cksum)$NEWLINE$facts"
  if [ -n "${TLS_CERT:-}" ]; then
    facts=$facts$NEWLINE$(report_certificates "$STATE/certificates" "${loaded##* }" \
      "\`koi reload ${KOI_SERVICE:-}\`" "$TLS_CERT" "${TLS_CA:-}")
  fi
  { printf '%s\n' "$facts" >"$STATE/facts"; } 2>/dev/null || : # the disk is full, which is reported
}

# print_own_rules FILE: those that koi has not written. Rules for replication often name the other nodes.
print_own_rules() {
  awk '/ # koi$/ { next } { sub(/[#\r].*/, "") } NF && $2 != "replication" { $1 = $1; print }' "$1"
}

print_facts() {
  pending='' own_rules=''
  if [ ! "/proc/$pid/exe" -ef "$POSTGRES" ]; then
    case $(readlink "/proc/$pid/exe") in *' (deleted)') pending='its program was replaced' ;; esac
  fi
  [ ! -f "$STATE/facts" ] || while read -r key value; do
    case $key in
      pending) pending=$value${pending:+; $pending} ;;
      order) echo "KOI_RESTART_ORDER $value" ;;
      # An older leader would take the file for a setting that the older nodes lack.
      own_rules) [ "${KOI_FEATURE_LEVEL:-0}" -lt 4 ] || own_rules="/pg_hba.conf=${value%% *} " ;;
      compare) echo "KOI_COMPARE $own_rules$value" ;;
      KOI_*) printf '%s %s\n' "$key" "$value" ;;
      collation)
        notice "Indexes may be wrong on $KOI_NODE: its collation version is not that of the database $value" \
          "once all nodes have the same system, run REINDEX and ALTER DATABASE NAME REFRESH COLLATION VERSION"
        ;;
      overridden)
        report=notice also=
        case ${STANZA:+$value} in *archive_[clm]*) report=problem also=", and take a backup" ;; esac
        "$report" "ALTER SYSTEM on $KOI_NODE overrides the service's settings: $value" \
          "run ALTER SYSTEM RESET for each there, then \`koi reload $KOI_SERVICE\`$also"
        ;;
      unapplied)
        [ -z "${KOI_SETTINGS:-}${STANZA:-}" ] ||
          notice "PostgreSQL on $KOI_NODE has not read the service's settings" \
            "run \`koi reload $KOI_SERVICE\`"
        ;;
      managed) notice "These settings are ignored, because koi manages them: $value" "remove them" ;;
      logical) name_unsafe_slots "$value" ;;
      patroni)
        problem "Patroni runs on $KOI_NODE, and may stop or promote its server" "stop and disable it there"
        ;;
    esac
  done <"$STATE/facts"
  [ -z "$pending" ] || echo "KOI_RESTART_PENDING $pending"
}

# name_unsafe_slots NAMES
name_unsafe_slots() {
  if [ "$state" != primary ]; then
    notice "A failover to $KOI_NODE would lose these logical slots, which it has not synchronized yet: $1" \
      "let their consumers read on"
  elif [ "$LOGICAL_SLOTS" = true ]; then
    notice "A failover would lose these logical slots: $1" "create them with the option failover"
  else
    notice "A failover would lose these logical slots: $1" "with PostgreSQL 17 or newer, set logical_slots"
  fi
}
