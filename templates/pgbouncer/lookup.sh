# shellcheck shell=bash disable=SC2154,SC2034
# Finds the database's master, and takes the access rules from it. configuration.sh sets the list of servers.

# Debian's psql is a Perl program, which takes longer to start than a whole lookup.
if [[ $PSQL -ef /usr/share/postgresql-common/pg_wrapper ]]; then
  for program in /usr/lib/postgresql/??/bin/psql; do
    [[ ! -x $program ]] || PSQL=$program
  done
fi

console() {
  timeout "${console_seconds:-10}" "$PSQL" -XAtqw -v ON_ERROR_STOP=1 -h "$STATE_FOLDER" -p "$POOLER_PORT" \
    -U pgbouncer -d pgbouncer "$@" 2>&1
}

# Sets `current` to the index of the server in force; it is empty if that is no longer listed.
# Also sets `tables`.
read_current() {
  local index
  tables=$(console -c 'SHOW DATABASES' -c 'SHOW LISTS' -c 'SHOW CONFIG') || {
    [[ $? == 2 || $? == 124 ]] || not_started "$tables" # psql has not tried to connect
    ! is_waiting || return 0 # a lookup has just closed the port
    ! server_runs || require_socket "$STATE_FOLDER/.s.PGSQL.$POOLER_PORT"
    fail "PgBouncer does not answer on its console. $tables"
  }
  current=''
  for index in "${!servers[@]}"; do
    [[ $'\n'$tables == *$'\n'"postgres|${servers[index]}|"* ]] && current=$index
  done
}

# load_files [OPTION...]: the options give commands that come first.
load_files() {
  local output
  output=$(console "$@" -c RELOAD) || fail "Cannot reload PgBouncer. $output"
  rm -f "$STATE_FOLDER"/{changed,certificates}
}

# direct_to INDEX
direct_to() {
  load_files -c "SET conffile = '${STATE_FOLDER//\'/\'\'}/koi_server_$1.ini'"
  rm -f "$STATE_FOLDER/renumbered"
  current=$1
}

# plan_leaving ADDRESSES: prints the commands that end the transactions on servers other than these. Before
# version 1.24 clients have no id, and there is only KILL, which ends all clients of a database and pauses
# it. A line "-- ADDRESS" then names each such server.
plan_leaving() {
  console -P tuples_only=off -F $'\037' -c 'SHOW SERVERS' -c 'SHOW CLIENTS' -c 'SHOW DATABASES' |
    awk -F '\037' -v addresses=" ${1//$'\n'/ } " '
      $1 == "type" && $2 == "user" || $1 == "name" && $2 == "host" { split($0, columns); next }
      { split("", row); for (i = 1; i <= NF; i++) row[columns[i]] = $i }
      row["type"] == "S" && row["state"] == "active" && row["close_needed"] == 1 &&
        !index(addresses, " " row["addr"] " ") { stale[row["link"]] = row["addr"] }
      row["type"] == "C" && row["ptr"] in stale {
        if ("id" in row) { print "KILL_CLIENT " row["id"] ";"; next }
        databases[row["database"]]
        if (!named[stale[row["ptr"]]]++) print "-- " stale[row["ptr"]]
      }
      row["name"] in databases {
        gsub(/"/, "\"\"", row["name"])
        print "KILL \"" row["name"] "\";"
        if (row["paused"] == 0) print "RESUME \"" row["name"] "\";"
      }'
}

accepts_connections() {
  # shellcheck disable=SC2016 # the inner shell expands them
  timeout 1 bash -c ': <"/dev/tcp/$1/$2"' bash "$1" "$server_port" 2>/dev/null
}

# Ends the transactions that are left on a former master, once for each new one. No time-out would do so
# while that is frozen, because its kernel still acknowledges. Links to a lost machine end by themselves
# within twice tcp_user_timeout, so KILL waits for that unless the kernel answers.
leave_former_master() {
  local host=${servers[master]} addresses plan former end=$((SECONDS + 11))
  [[ ! -e $STATE_FOLDER/followed || $(<"$STATE_FOLDER/followed") != "$host" ]] || return 0
  addresses=$(timeout 2 getent ahosts "$host") || [[ $host =~ :|^[0-9.]+$ ]] || return 0
  [[ -z $database ]] || addresses+=" $(grep -wF -- "$host" "$STATE_FOLDER/nodes")" # the same machine
  while plan=$(plan_leaving "$host $addresses") && [[ $plan == '-- '* ]] && ((SECONDS < end)); do
    read -r _ former <<<"$plan"
    ! accepts_connections "$former" || break
    sleep 0.5
  done
  [[ -z $plan ]] || grep -v '^-- ' <<<"$plan" | console -v ON_ERROR_STOP=0 >/dev/null
  echo "$host" >"$STATE_FOLDER/followed"
}

# follow_name HOST: PgBouncer resolves a name only for a new connection, so after a change of the address its
# open ones would stay with the former master.
follow_name() {
  local addresses
  [[ ! $1 =~ :|^[0-9.]+$ ]] && addresses=$(timeout 2 getent ahosts "$1") || return 0
  console -P tuples_only=off -F $'\037' -c 'SHOW SERVERS' |
    awk -F '\037' -v addresses=" ${addresses//$'\n'/ } " '
      NR == 1 { for (i = 1; i <= NF; i++) column[$i] = i }
      $1 == "S" && $column["state"] != "new" && $column["close_needed"] == 0 &&
        !index(addresses, " " $column["addr"] " ") { print "RECONNECT;"; exit }' | console
}

# Prints what `samenet` means on this node. Without the program ip, only the master's subnets count.
own_subnets() {
  PATH=$PATH:/usr/sbin ip -o address show scope global 2>/dev/null |
    awk '$3 ~ /^inet6?$/ { printf "%s%s", (count++ ? " " : ""), $4 }'
}

# ask_server HOST: fails unless it is the primary. The first word of each line says what the line is.
ask_server() (
  export PGPASSWORD PGCONNECT_TIMEOUT=2 PGAPPNAME='koi check' PGTARGETSESSIONATTRS=primary
  PGPASSWORD=$(<secrets/pooler)
  authority=$(server_authority)
  [[ -z $authority ]] || export PGSSLMODE=verify-full PGSSLROOTCERT=$authority
  [[ -n ${TLS_CA:-} ]] || export PGSSLCRL=/dev/null # koi's authority has no revocation list
  encrypts=false
  ! offers_tls || encrypts=true
  copies=true
  [[ $(<"$STATE_FOLDER/koi_server_0.ini") != *auth_query* ]] || copies=false
  timeout 5 "$PSQL" -XAtqw -h "$1" -p "$server_port" -U koi_pooler -d postgres 2>&1 -c "
    SET search_path = pg_catalog;
    SET koi.pooler_subnets = '$(own_subnets)';
    SELECT string_agg('rule ' || rule, E'\\n') || E'\\nadmitted '
        || bool_or(admits_caller AND (rule NOT LIKE 'hostssl %' OR $encrypts))
      FROM koi_pooler.rules();
    SELECT format('login \"%s\" \"%s\"', replace(name, '\"', '\"\"'), password)
      FROM koi_pooler.logins(NULL) WHERE $copies ORDER BY name;
    SELECT 'poolers ' || current_setting('koi.pooler_nodes', true)"
)

part() {
  sed -n "s/^$1 //p" <<<"$answer"
}

has_rules() {
  [[ -e $STATE_FOLDER/server_rules ]]
}

# Asks the server in force first. Sets `master` to an index and `answer`, or fails and sets `cause`.
find_master() {
  local index order=()
  master='' cause=''
  for index in "${!servers[@]}"; do
    [[ $index == "$current" ]] || order+=("$index")
  done
  for index in $current "${order[@]}"; do
    if answer=$(ask_server "${servers[index]}"); then
      master=$index
      # A pg_hba.conf with an error gives no rules, and the server keeps the former ones too.
      [[ $answer != *'admitted '* ]] || replace server_rules "$(part rule)"
      ! has_rules || write_access "$(<"$STATE_FOLDER/server_rules")" "$(part login)"
      return 0
    fi
    answer=${answer%%$'\n'*} answer=${answer#* failed: }
    cause+="${cause:+; }${servers[index]}: ${answer:-no answer}"
  done
  : "${cause:=koi has heard no node of $database}"
  return 1
}

is_own_host() {
  local address own
  own=" $(hostname -I) "
  while read -r address _; do
    [[ $address == 127.* || $own == *" $address "* ]] && return 0
  done < <(timeout 2 getent ahosts "$1")
  return 1
}

has_server_connections() {
  local rows
  rows=$(console -c 'SHOW SERVERS') || return 0
  grep -Eq '^S\|.*\|(active|idle|used|tested|being_canceled)\|' <<<"$rows"
}

# Whether somebody has given PAUSE or DISABLE, which a new process would not know.
is_held() {
  console -c 'SHOW DATABASES' -c 'SHOW STATE' | grep -Eq '^paused\|yes$|(\|[^|]*){8}\|(1\|[01]|0\|1)$'
}

# Whether it is certain that clients reach no master, after find_master has failed.
serves_nobody() {
  [[ "; $cause" == *"; ${servers[current]}: server is in hot standby mode"* ]] ||
    { ! accepts_connections "${servers[current]}" && ! has_server_connections; }
}

# leads_to_master HOST: whether the pooler of that machine does.
leads_to_master() {
  # shellcheck disable=SC2016 # the inner shell expands them
  KOI_TIMEOUT_MS=2000 timeout 2 bash -c '. ./common.sh && . ./koi-pooler-probe.sh && probe_pooler "$@"' \
    bash "$PSQL" "$1" "$POOLER_PORT" &>/dev/null
}

# Whether the path to the master is broken for this pooler, and not for one beside another server.
is_alone_without_master() {
  local server
  [[ -n $current ]] && serves_nobody && ! is_held || return 1
  for server in "${servers[@]}"; do
    if ! is_own_host "$server" && leads_to_master "$server"; then
      # The master may have returned meanwhile, or its successor may have directed this pooler.
      find_master && return 1
      read_current
      [[ -n $current ]] && serves_nobody
      return
    fi
  done
  return 1
}

# Whether the database's pooler_nodes, in `answer`, has an address of this machine with this port.
is_listed() {
  local entries entry port
  read -r -a entries <<<"$(part poolers | tr , ' ')"
  for entry in "${entries[@]}"; do
    port=6432
    [[ $entry =~ ^(.*):([0-9]+)$ ]] && entry=${BASH_REMATCH[1]} port=${BASH_REMATCH[2]}
    [[ $port == "$POOLER_PORT" ]] && is_own_host "${entry//[][]/}" && return 0
  done
  return 1
}
