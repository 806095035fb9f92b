# shellcheck shell=bash disable=SC2034,SC2119,SC2120,SC2154 # shared with `service`
# The server process: its configuration, how to ask it, and how to end it.
# The working directory is the data folder, which keeps the socket's path short.

# Nothing listens on port 0. A replica of it accepts no writes, takes no data and keeps its offset.
readonly DETACH='REPLICAOF 127.0.0.1 0'

# An argument of the server, by which it is found even if its data folder was removed.
readonly MARKER="koi:$KOI_NODE:$REDIS_DATA"

# How the names of the checks' timers begin. Under a daemon of an earlier release they are with the data.
readonly TIMERS=${KOI_TIMERS:-.}/koi

# The account koi-repair exists only to restore the account koi, which administrators use too.
readonly ADMIN_RIGHTS='~* &* +@all' REPAIR_RIGHTS='+acl|setuser' REPLICA_RIGHTS='+psync +replconf +ping'

declare -A info
ask_user=koi
ask_timeout=10
after_info=()

# ask COMMAND...: sends the commands over one connection. Passwords never stand in a command line.
ask() {
  printf '%s\n' "$@" | REDISCLI_AUTH=$admin_password \
    timeout --foreground "$ask_timeout" "$REDIS_CLI" -s koi.sock --user "$ask_user" 2>&1
}

# ask_peer ADDRESS COMMAND...: the same for the server of another node.
ask_peer() {
  printf '%s\n' "${@:2}" | REDISCLI_AUTH=$admin_password \
    timeout --foreground 2 "$REDIS_CLI" -h "$1" -p "$REDIS_PORT" --user koi 2>&1
}

ask_master() {
  ask_peer "$KOI_MASTER_ADDRESS" "$@"
}

# read_info [COMMAND...]: runs the commands, then fills `info`, then runs `after_info`. `answer` holds the
# whole output.
read_info() {
  local key value
  info=()
  set -- "$@" 'INFO server persistence replication' "${after_info[@]}"
  answer=$(ask "$@")
  asked_code=$?
  if [[ $answer == *'AUTH failed: WRONGPASS'* || $'\n'$answer == *$'\nNOPERM '* ]] && restore_admin; then
    answer=$(ask "$@")
  fi
  while IFS=: read -r key value; do
    [[ -z $value || -z $key || $key == *[^a-z_0-9]* ]] || info[$key]=${value%$'\r'}
  done <<<"$answer"
  [[ -n ${info[role]-} ]]
}

# Any action may be the first to be locked out. The next `status` reports the repair.
restore_admin() {
  [[ $(ask_user=koi-repair ask "ACL SETUSER koi on >$admin_password $ADMIN_RIGHTS") == OK ]] || return 1
  : >"$TIMERS.since-locked-out"
  return 0
}

# Whether the last read_info met maxclients. The server closes the connection at once, so its reason is
# lost if the client is the slower one.
is_refused() {
  [[ $answer =~ max\ number\ of\ clients|Broken\ pipe|reset\ by\ peer|closed\ the\ connection|I/O\ error ]]
}

# Why the last read_info failed.
no_answer() {
  local line=${answer%%$'\n'*}
  if is_refused && server_runs; then
    echo "The server refuses koi's connection: it has reached maxclients."
  else
    echo "The server does not answer: ${line:-no reply within $ask_timeout s}. See $REDIS_DATA/server.log."
  fi
}

# exceeds_maxmemory [BYTES]: with equal limits, a replica may use somewhat more than its master.
exceeds_maxmemory() {
  local limit=${1:-${info[maxmemory]:-0}}
  ((limit > 0 && info[used_memory] - info[mem_not_counted_for_evict] > limit + limit / 4))
}

progress_text='' progress_at=$SECONDS

# Tells koi how far the server is, at most once a second. `progress_at` is the time of the last change.
report_progress() {
  local text
  ((SECONDS > progress_at)) || return 0
  if [[ ${info[loading]-} == 1 ]]; then
    text="loaded ${info[loading_loaded_bytes]} bytes"
  elif [[ ${info[master_sync_in_progress]-} == 1 && ${info[master_sync_read_bytes]} != 0 ]]; then
    text="received ${info[master_sync_read_bytes]} bytes"
  elif [[ ${info[aof_rewrite_in_progress]-} == 1 ]]; then
    text="saved ${info[current_save_keys_processed]} of ${info[current_save_keys_total]} keys"
  else
    text=${1-}
  fi
  [[ -n $text && $text != "$progress_text" ]] || return 0
  progress_text=$text progress_at=$SECONDS
  [[ -e koi.repeated && $KOI_ACTION == follow ]] || echo "KOI_PROGRESS $text"
}

# `demote` closes the port.
open_port() {
  read_info "CONFIG SET port $REDIS_PORT" || fail "$(no_answer)"
  if [[ ${info[tcp_port]} != "$REDIS_PORT" ]]; then
    refuse_taken_port "$REDIS_PORT"
    fail "The server cannot listen on port $REDIS_PORT. See $REDIS_DATA/server.log."
  fi
  ended closed
}

# The server and its children.
server_pids() {
  # shellcheck disable=SC2062 # the pattern comes from standard input, so that grep does not find itself
  grep -lszxF --file=- -- /proc/[0-9]*/cmdline <<<"$MARKER" | cut -d / -f 3
}

server_runs() {
  [[ -n $(server_pids) ]]
}

# has_marker PID
has_marker() {
  local words=()
  { mapfile -d '' words <"/proc/$1/cmdline"; } 2>/dev/null
  [[ ${words[*]} == *"$MARKER" ]] || server_runs
}

# Also ends a server that was started by hand with koi.conf, which only its socket leads to.
end_server() {
  local end=$((SECONDS + 10))
  if server_runs; then
    kill_server
    return
  fi
  [[ -S koi.sock ]] || return 0
  until [[ $(ask 'SHUTDOWN NOSAVE NOW FORCE') == 'Could not connect'* ]]; do
    ((SECONDS < end)) || fail "A server that koi did not start listens on $REDIS_DATA/koi.sock. Stop it."
    sleep 0.05
  done
}

# Safe at any moment, because every write is on disk before it is answered.
kill_server() {
  local pids pid end=$((SECONDS + 10))
  mapfile -t pids < <(server_pids)
  ((${#pids[@]} > 0)) || return 0
  kill -KILL "${pids[@]}" 2>/dev/null
  for pid in "${pids[@]}"; do
    while grep -qs '^State:[[:space:]]*[^Z[:space:]]' "/proc/$pid/status"; do
      ((SECONDS < end)) || fail "The server (pid $pid) survives SIGKILL."
      sleep 0.02
    done
  done
}

# terminate_server MILLISECONDS: on SIGTERM the server holds writes back until its replicas have caught up.
terminate_server() {
  local pids rounds=$(($1 / 50))
  mapfile -t pids < <(server_pids)
  kill -TERM "${pids[@]}" 2>/dev/null
  while ((rounds-- > 0)) && server_runs; do
    sleep 0.05
  done
}

check_bind() {
  [[ $REDIS_BIND =~ ^[0-9A-Za-z:.*\ -]+$ ]] ||
    fail "bind: expected addresses with spaces between them, found '$REDIS_BIND'"
}

sha256() {
  printf '%s' "$1" | sha256sum | cut -d ' ' -f 1
}

# configured NAME DEFAULT: the number that the administrator's own settings give for NAME.
configured() {
  local value
  value=$({ settings_in "${REDIS_CONFIG:-/dev/null}" 1 && service_settings; } | tr -d "\"'\r" |
    awk -v name="$1" '{ key = tolower($1); sub(/slave/, "replica", key) }
      key == name { value = $2 } END { print value }')
  if [[ $value =~ ^[0-9]+$ ]]; then echo $((10#$value)); else echo "$2"; fi
}

# settings_in FILE DEPTH: its lines, with those of the files that it includes.
settings_in() {
  local key value file
  while read -r key value || [[ -n $key ]]; do
    if [[ ${key,,} == include ]] && (($2 < 8)); then
      while read -r file; do
        settings_in "$file" $(($2 + 1))
      done < <(compgen -G "${value//[\"\'$'\r']/}" | sort)
    else
      echo "$key $value"
    fi
  done <"$1"
}

# Those that write_config sets after them, and those that would undo its users.
readonly MANAGED_SETTINGS="include|user|aclfile|rename-command|requirepass|port|bind|unixsocket.*|daemonize|\
supervised|pidfile|dir|logfile|set-proc-title|cluster-enabled|append(only|fsync|dirname|filename)|\
no-appendfsync-on-rewrite|dbfilename|repl-(diskless-load|backlog-ttl)|(replica|slave)of|master(auth|user)|\
(replica|slave)-(read-only|serve-stale-data|ignore-maxmemory|ignore-disk-write-errors)"

# The service's `settings`, as lines of the server's configuration.
service_settings() {
  [[ -z ${KOI_SETTINGS-} ]] || printf %s "$KOI_SETTINGS" | grep -viE "^($MANAGED_SETTINGS)=" | sed 's/=/ /'
}

# A function for awk. Some settings have two names.
readonly CANONICAL_NAME='function canonical(name) {
  name = tolower(name); sub(/slave/, "replica", name); sub(/ziplist/, "listpack", name)
  return name == "lua-time-limit" ? "busy-reply-threshold" : name
}'

# Prints the names of the service's settings that were added, changed or removed since koi.conf was written.
changed_settings() {
  WANTED=$(service_settings) awk "$CANONICAL_NAME"'
    BEGIN { for (n = split(ENVIRON["WANTED"], lines, "\n"); n > 0; n--) count[lines[n]]++ }
    $1 == "port" { exit }
    own { count[$0]-- }
    $0 == "include koi-extra.conf" { own = 1 }
    END {
      for (line in count) if (count[line] && split(line, words)) names[canonical(words[1])]
      for (name in names) print name
    }' koi.conf
}

readonly DEFAULT_SETTINGS='repl-backlog-size 64mb
repl-diskless-sync-delay 0
repl-ping-replica-period 3
repl-timeout 15
save ""'

write_config() {
  local text own newline=$'\n'
  own=$(service_settings)
  check_bind
  [[ $REDIS_PORT =~ ^[0-9]+$ ]] || fail "REDIS_PORT: expected a number, found '$REDIS_PORT'"
  [[ koi-extra.conf -ef ${REDIS_CONFIG:-/dev/null} ]] ||
    ln -sfn "${REDIS_CONFIG:-/dev/null}" koi-extra.conf || exit 1
  read -r -d '' text <<END
# Written at every start. Your own settings belong in the file that REDIS_CONFIG names in service.conf.
$DEFAULT_SETTINGS
include koi-extra.conf${own:+$newline$own}
port $REDIS_PORT
bind $REDIS_BIND
unixsocket koi.sock
unixsocketperm 600
daemonize no
supervised no
pidfile ""
set-proc-title no
cluster-enabled no
appendonly yes
appendfsync always
no-appendfsync-on-rewrite no
appenddirname appendonlydir
appendfilename appendonly.aof
dbfilename koi-sync.rdb
repl-diskless-load disabled
repl-backlog-ttl 0
replica-read-only yes
replica-serve-stale-data no
replica-ignore-maxmemory yes
replica-ignore-disk-write-errors no
replicaof 127.0.0.1 0
masterauth $replication_password
user koi on #$(sha256 "$admin_password") $ADMIN_RIGHTS
user koi-repair on #$(sha256 "$admin_password") $REPAIR_RIGHTS
user default on #$(sha256 "$(<"$service_folder/secrets/client")") ~* &* +@all -@admin
END
  # An unchanged file stays, so that the server also starts on a full disk.
  [[ -s koi.conf && $(<koi.conf) == "$text" ]] || printf '%s\n' "$text" >koi.conf
}

# CONFIG REWRITE saves the role and the replicas' user. A server that is started by hand from such a file
# would be a master that the replicas copy.
undo_config_rewrite() {
  local text=''
  [[ ! -s koi.conf ]] || read -r -d '' text <koi.conf
  [[ $text == *$'\nreplicaof 127.0.0.1 0\n'* && $text != *koi-replica-* ]] && return 0
  write_config && echo "KOI_REPAIRED $REDIS_DATA/koi.conf; lasting changes belong in the service's settings"
}

# The server opens its log anew for each line. An unchanged log costs no process.
rotate_log() {
  [[ ! koi.log-checked -nt server.log ]] || return 0
  { : >koi.log-checked; } 2>/dev/null
  find server.log -size +10M -exec mv -f {} server.log.1 \; 2>/dev/null
}

# first_error OFFSET: of the log from that byte on. Up to 7.0, Redis marks its greeting as it does errors.
# A fault in the configuration has no mark, and is named in the last line. The server goes on without an
# optional address, as on a machine without IPv6. Redis 8 lists unknown directives below a heading, with
# their values, which may be secret.
first_error() {
  tail -c "+$(($1 + 1))" server.log | awk '
    /WARNING|oO0Oo| version=|Configuration loaded|Server initialized|maxclients|open files/ { next }
    /Could not create server TCP/ { unbound = $0; next }
    /Failed listening on port/ && unbound != "" { $0 = unbound }
    /Unresolved Configuration/ { unknown = 1; next }
    unknown && split($0, word, /[\047 ]+/) >= 8 { last = "Bad directive " word[8]; exit }
    NF { last = $0 }
    $6 == "#" { last = substr($0, index($0, "#") + 2); exit }
    END { sub(/\.$/, "", last); print last == "" ? "it logged no error" : substr(last, 1, 110) }'
}

launch_server() {
  local pid earlier
  write_config || fail "Cannot write $REDIS_DATA/koi.conf."
  rotate_log
  earlier=$(stat -c %s server.log 2>/dev/null) || earlier=0
  # Paths are arguments, so that they need no quoting.
  setsid "$REDIS_SERVER" ./koi.conf --dir "$REDIS_DATA" --logfile "$REDIS_DATA/server.log" \
    --syslog-ident "$MARKER" </dev/null >>server.log 2>&1 &
  pid=$!
  until read_info && [[ ${info[loading]} == 0 ]]; do
    if ! kill -0 "$pid" 2>/dev/null; then
      tail -n 5 server.log >&2
      refuse_taken_port "$REDIS_PORT"
      ! tail -n 2 server.log | grep -q 'Bad file format reading the append only file' ||
        fail "An append-only file is damaged. If another node is master, run" \
          "\`koi replica reinit $KOI_NODE --group ${KOI_GROUP-}\`. Otherwise see $REDIS_DATA/server.log."
      fail "The server exited while it started: $(first_error "$earlier"). See $REDIS_DATA/server.log."
    fi
    report_progress
    sleep 0.05
  done
}
