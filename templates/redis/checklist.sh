# shellcheck shell=bash disable=SC2034,SC2154 # shared with `service`
# What koi relies on in a running server. `status` restores what is koi's own, and reports the rest.

# Confirmed writes, or the next connection to the master, depend on these settings.
declare -rA REQUIRED_SETTINGS=(
  [appendonly]=yes [appendfsync]=always [no-appendfsync-on-rewrite]=no
  [replica-read-only]=yes [replica-serve-stale-data]=no [replica-ignore-maxmemory]=yes
  [replica-ignore-disk-write-errors]=no [repl-diskless-load]=disabled [repl-backlog-ttl]=0
  [tls-replication]=no
)

# Every `status` runs the first list. The second needs connections of its own, so it runs less often.
readonly CHECKS=(restore_settings restore_master_login check_foreign_replicas check_rejected_writes)
readonly PERIODIC_CHECKS=(restore_accounts check_unsaved_changes check_pending_settings check_truncation)
readonly PERIOD_SECONDS=10

# koi changes these settings as it works, or they are other names of a setting or of a password.
readonly UNCOMPARED_SETTINGS="^(port|bind|replicaof|replica-priority|min-replicas-.*|requirepass|\
(master|primary)(user|auth))\$|slave|ziplist"

run_checklist() {
  local check findings last=0 uptime
  [[ ${info[loading]} == 0 && ${info[master_sync_in_progress]:-0} == 0 ]] || return 0
  for check in "${CHECKS[@]}"; do "$check"; done
  [[ ! -s $TIMERS.checked ]] || read -r last <"$TIMERS.checked"
  read_uptime
  ((uptime < last || uptime >= last + PERIOD_SECONDS)) || return 0
  findings=$(for check in "${PERIODIC_CHECKS[@]}"; do "$check"; done)
  # A problem stands only while each `status` prints it, so the checks stay due until they find nothing.
  if [[ -n $findings ]]; then echo "$findings"; else record_check; fi
}

# `status` does not wait for a stalled disk. The lock keeps a second writer from waiting beside the first.
record_check() {
  read -rt 1 _ < <(exec 2>/dev/null 9<. && flock --nonblock 9 && echo "$uptime" >"$TIMERS.checked") || :
}

# restore WHAT COMMAND
restore() {
  local said
  said=$(ask "$2")
  if [[ $said == OK ]]; then
    echo "KOI_REPAIRED $1"
  else
    level_5_problem REDIS_REPAIR_FAILED "koi cannot restore $1: ${said%%$'\n'*}" "$RESTART_ADVICE"
  fi
}

restore_settings() {
  local name
  for name in "${!REQUIRED_SETTINGS[@]}"; do
    # A server without TLS lacks one of them.
    if [[ $reply == *$'\n'"$name"$'\n'* ]] && ! has_setting "$name" "${REQUIRED_SETTINGS[$name]}"; then
      restore "the setting $name ${REQUIRED_SETTINGS[$name]}" "CONFIG SET $name ${REQUIRED_SETTINGS[$name]}"
      sync "$last_file" 2>/dev/null
    fi
  done
}

# With another account, a replica would also copy a master that has lost its data.
restore_master_login() {
  [[ $state == standby ]] && ! has_other_history || return 0
  has_setting masteruser "koi-replica-$term" && has_setting masterauth "$replication_password" && return 0
  restore "the settings masteruser and masterauth" \
    "CONFIG SET masteruser koi-replica-$term masterauth $replication_password"
  ask 'CLIENT KILL TYPE master' >/dev/null
}

# account_works NAME PASSWORD COMMAND...: whether a new login succeeds, and may send these commands.
account_works() {
  local commands=("${@:3}") said
  said=$(ask "${commands[@]/#/ACL DRYRUN $1 }" "AUTH $1 $2")
  [[ $said =~ ^(OK$'\n')+OK$ ]]
}

restore_accounts() {
  local repair="ACL SETUSER koi-repair on >$admin_password $REPAIR_RIGHTS" accounts
  accounts=$(ask 'ACL LIST')
  # Valkey 9.1 also lists the databases that an account may use.
  [[ ${accounts// alldbs/}$'\n' =~ user\ koi\ on\ [^$'\n']*" $ADMIN_RIGHTS"( \(|$'\n') ]] ||
    restore "the account koi" "ACL SETUSER koi on >$admin_password $ADMIN_RIGHTS"
  if ! account_works koi-repair "$admin_password" 'ACL SETUSER koi'; then
    # A server that an earlier release has started never had this account.
    if [[ -e koi.started-with ]]; then
      restore "the account koi-repair" "$repair"
    else
      ask "$repair" >/dev/null
    fi
  fi
  [[ $state == master && ${info[role]} == master ]] || return 0
  account_works "koi-replica-$term" "$replication_password" 'PSYNC ? -1' REPLCONF PING && return 0
  load_state # a demotion turns the account off
  [[ $state != master ]] ||
    restore "the replicas' account" "ACL SETUSER koi-replica-$term on >$replication_password $REPLICA_RIGHTS"
}

# Prints a line "account NAME RULES" or "setting NAME VALUE" for each that the administrator may change.
print_accounts_and_settings() {
  ask 'ACL LIST' 'ECHO =' 'CONFIG GET *' |
    awk -v skipped="$UNCOMPARED_SETTINGS" -v required=" ${!REQUIRED_SETTINGS[*]} " '
      !settings && $1 == "user" && $2 !~ /^koi-(replica-|repair$)/ {
        sub(/ sanitize-payload/, ""); $1 = "account"; print; accounts++
      }
      settings && (getline value) > 0 && $0 !~ skipped && !index(required, " " $0 " ") {
        print "setting", $0, value; found++
      }
      $0 == "=" { settings = 1 }
      END { exit !(accounts && found > 1) }'
}

# Records what a restart would bring back. If an earlier release has started the server, this happens later,
# so an account counts only if the configuration names it.
record_start() {
  local present named
  present=$(print_accounts_and_settings) || return 1
  named=$(settings_in koi.conf 1 | tr -d "\"'" | awk 'tolower($1) == "user" { printf "%s ", $2 }')
  { echo "run ${info[run_id]}" &&
    NAMED=" $named" awk '$1 != "account" || index(ENVIRON["NAMED"], " " $2 " ")' <<<"$present"; } \
    2>/dev/null >koi.started-with.new && mv -f koi.started-with.new koi.started-with
}

# changed_names KIND PRESENT: the first few of this kind that differ from the server's start.
changed_names() {
  LC_ALL=C sort koi.started-with - <<<"$2" | LC_ALL=C uniq -u |
    awk -v kind="$1" '$1 == kind && !seen[$2]++ && n++ < 5 { printf "%s%s", (n > 1 ? ", " : ""), $2 }'
}

# Neither accounts nor settings are replicated, so the next master would not have such a change.
check_unsaved_changes() {
  local first='' present names undo="To undo it, run \`koi restart ${KOI_SERVICE-}\`."
  [[ ! -s koi.started-with ]] || read -r first <koi.started-with
  if ! { [[ $first == "run ${info[run_id]}" ]] || record_start; } ||
    ! present=$(print_accounts_and_settings); then
    level_5_problem REDIS_CHECK_FAILED "koi cannot check the server's accounts and settings." \
      "See $REDIS_DATA/server.log, and check that this disk has room."
    return
  fi
  [[ $first$'\n'$present != "$(<koi.started-with)" ]] || return 0
  names=$(changed_names account "$present")
  [[ -z $names ]] || level_5_problem REDIS_ACCOUNTS_UNSAVED \
    "Accounts were changed only in this server's memory, and a failover or restart loses that: $names." \
    "To keep it, add a user line to the file of the parameter config; the passwords of default and koi are" \
    "secrets/client and secrets/admin. $undo"
  names=$(changed_names setting "$present")
  [[ -z $names ]] || notice REDIS_SETTINGS_UNSAVED \
    "Settings were changed only in this server's memory, and a failover or restart loses that: $names." \
    "To keep it, put them into the service's settings. $undo"
}

# The same for the script `impact`.
name_unsaved_changes() {
  local present kind names
  [[ -s koi.started-with ]] || { echo KOI_UNKNOWN; return; }
  present=$(print_accounts_and_settings) || fail "The server does not list its accounts and settings."
  for kind in account setting; do
    names=$(changed_names "$kind" "$present")
    [[ -z $names ]] || echo "KOI_LOSES the ${kind}s that were changed only in its memory: $names"
  done
}

# No `reload` runs for a local service, or for a server that is still starting.
check_pending_settings() {
  local names
  names=$(changed_settings)
  [[ -z $names ]] || echo "KOI_RESTART_PENDING ${names//$'\n'/, }"
}

# has_newline_at FILE SIZE: whether the last of so many bytes is the one that ends each command.
has_newline_at() {
  (($2 > 0)) && [[ $(od -An -tx1 -j $(($2 - 1)) -N 1 "$1" 2>/dev/null) == ' 0a' ]]
}

# If its file is truncated, the server writes on at the former offset. That leaves zeros, and the size shows
# nothing. So koi.aof-end names the end of a recent command, which must still be there.
check_truncation() {
  local file='' size
  [[ $files == whole ]] || return 0
  [[ ! -s koi.aof-end ]] || read -r file size <koi.aof-end
  if [[ -n $file ]] && ! has_newline_at "$file" "$size" && [[ -e $file ]]; then
    rewrite_files
  elif has_newline_at "$last_file" "$last_size"; then
    { echo "$last_file $last_size" >koi.aof-end; } 2>/dev/null
  fi
}

# Sets `foreign` to the address of a replica that confirms writes, but is none of koi's. A dump confirms none.
find_foreign_replica() {
  local line
  [[ $reply == *' cmd=replconf '* ]] || return 1
  while read -r line && [[ $line != '# Server'* ]]; do
    [[ $line == id=*' cmd=replconf user='* && $line != *' user=koi-replica-'* ]] || continue
    foreign=${line#* addr=} foreign=${foreign%% *} foreign=${foreign%:*}
    return 0
  done <<<"$reply"
  return 1
}

# replicas_have_reached OFFSET: whether there is a replica, and all have confirmed it.
replicas_have_reached() {
  local number
  for ((number = 0; number < info[connected_slaves]; number++)); do
    [[ ${info[slave$number]-} =~ offset=([0-9]+) ]] && ((BASH_REMATCH[1] >= $1)) || return 1
  done
  ((number > 0))
}

# WAIT counts any replica, so a confirmed write may be on no standby (D6). `position` says so while koi.lapse
# exists. Once that replica has left, the file holds the offset that the standbys must reach.
check_foreign_replicas() {
  local foreign goal
  if find_foreign_replica && ! grep -Eqs '^\s*sync_replicas\s+"?0' "$service_folder/service.conf"; then
    if [[ $state != master ]]; then
      notice REDIS_FOREIGN_REPLICA "The replica at $foreign is not koi's, and follows this standby." \
        "Detach it when this node becomes master, because WAIT counts it then."
      return
    fi
    ((${KOI_FEATURE_LEVEL:-0} < 5)) || : >koi.lapse
    level_5_problem REDIS_FOREIGN_REPLICA \
      "WAIT counts the replica at $foreign, which is not koi's, so the standbys may lack confirmed writes." \
      "Send it REPLICAOF NO ONE, or let it follow another node while that is a standby."
  elif [[ $state != master ]]; then
    return
  elif [[ -s koi.lapse ]]; then
    read -r goal <koi.lapse
    ! replicas_have_reached "$goal" || rm -f koi.lapse
  elif [[ -e koi.lapse ]]; then
    echo "${info[master_repl_offset]}" >koi.lapse
  fi
}

# A replica skips a write that it cannot apply, and confirms it all the same. It has no position while
# koi.differs exists, which names the server's run.
check_rejected_writes() {
  has_rejected_writes || return 0
  [[ -e koi.differs ]] || ((${KOI_FEATURE_LEVEL:-0} < 5)) ||
    { echo "${info[run_id]}" >koi.differs && sync koi.differs .; }
  level_5_problem REDIS_REPLICA_DIFFERS \
    "The replica has rejected writes of its master, so its data differs. See $REDIS_DATA/server.log." \
    "Give it the master's version, modules and number of databases." \
    "Then run \`koi replica reinit $KOI_NODE --group ${KOI_GROUP-}\`."
}

# The server also counts the errors that it sent as a master, so only those since it follows are rejections.
record_error_count() {
  { echo "${info[run_id]} ${info[unexpected_error_replies]:-0}" >koi.errors; } 2>/dev/null
}

has_rejected_writes() {
  local run='' before=0 errors=${info[unexpected_error_replies]:-0}
  [[ ! -e koi.differs ]] || return 0
  [[ $state == standby ]] || return 1
  [[ ! -s koi.errors ]] || read -r run before <koi.errors
  if [[ $run != "${info[run_id]}" ]] || ((errors < before)); then
    record_error_count
    return 1
  fi
  ((errors > before))
}
