# shellcheck shell=sh
# Functions that the service templates share.

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

# fail_quoting WORDS ANSWER: everyone reads why a probe has failed, so a server's answer is only logged.
fail_quoting() {
  printf 'KOI_QUOTE %s\n' "$2" >&2
  fail "$1; koinode's log on $KOI_NODE has its answer"
}

# A program has not started, which `timeout` says with 125 to 127. That is no verdict on the server.
not_started() {
  printf '%s\n' "$*" >&2
  exit 126
}

# require_socket FILE: a server whose socket was removed still serves its clients.
require_socket() {
  [ -S "$1" ] ||
    not_started "The socket $1 has been removed. Run \`koi stop $KOI_NODE\` and \`koi start $KOI_NODE\`."
}

# For `sync FILE...`, that of uutils waits for all file systems and reports no error. An older koi-guard does
# not know `flush`, and exits with 2.
sync() {
  if [ "${1#-}" = "$1" ] && [ -x "${KOI_LIB:-/none}/koi-guard" ]; then
    flush_error=$("$KOI_LIB/koi-guard" flush "$@" 2>&1) && return 0
    [ $? = 2 ] || { printf '%s\n' "$flush_error" >&2 && return 1; }
  fi
  command sync "$@"
}

# name_server PID [answered]: `status` calls it before it asks the server, and again after the answer. koi
# then leaves that process running if a check fails or hangs elsewhere. A pid that is not known yet is 0,
# and a service without a process of its own says `none`.
name_server() {
  [ "${KOI_FEATURE_LEVEL:-0}" -lt 7 ] || echo "KOI_SERVER $*"
}

# parameter_place PARAMETER VARIABLE: says where the user sets it. Call it in the service's folder.
parameter_place() {
  if [ -e .cluster ]; then
    echo "the parameter $1 in the cluster definition"
  else
    echo "$2 in service.conf"
  fi
}

# enter_folder PATH: makes it the working directory, and creates what is missing. It follows no link, because
# another user may own a folder on the way. That user can replace a name, but not a working directory.
enter_folder() {
  cd -P -- "$1" 2>/dev/null && [ "$(readlink /proc/self/cwd)" = "$1" ] && return 0
  case $1 in
    /*/*) enter_folder "${1%/*}" || return 1 ;;
    *) cd / || return 1 ;;
  esac
  [ -e "./${1##*/}" ] || [ -L "./${1##*/}" ] || mkdir -- "${1##*/}" || return 1
  cd -P -- "$1" && [ "$(readlink /proc/self/cwd)" = "$1" ] && return 0
  [ ! -L "$1" ] || echo "$1 is a symbolic link, which root does not follow. Give the real path." >&2
  return 1
}

# folder_user PATH: says which process works in this folder or has one of its files open. Fails if none does.
# Only root sees the processes of other users.
folder_user() (
  pattern=$(readlink -f -- "$1" | sed 's/[][*?\\]/\\&/g')
  who=$(find /proc/[0-9]*/cwd /proc/[0-9]*/fd -lname "$pattern" -o -lname "$pattern/*" 2>/dev/null |
    cut -d / -f 3 | sort -n | head -n 1)
  [ -n "$who" ] || exit 1
  printf '%s %s\n' "$(cat "/proc/$who/comm") (pid $who) uses it." \
    "Let that finish, or stop it: kill $who"
)

# port_owner PORT: says who listens on this TCP port. Fails if nobody does.
port_owner() (
  # State 0A is LISTEN, and the tenth field is the socket's inode.
  inode=$(cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v port="$(printf ':%04X' "$1")" '$4 == "0A" && $2 ~ port "$" { print $10; exit }')
  [ -n "$inode" ] || exit 1
  who=$(find /proc/[0-9]*/fd -lname "socket:\\[$inode\\]" 2>/dev/null | cut -d / -f 3 | sort -n | head -n 1)
  if [ -z "$who" ]; then
    printf '%s %s\n' "TCP port $1 is in use by another user's process (see: ss -ltnp)." \
      "If that is the distribution's own service, stop and disable it: koi starts the program itself."
    exit 0
  fi
  process_name=$(cat "/proc/$who/comm")
  unit=$(sed -n 's|.*/system\.slice/\(.*/\)\{0,1\}\([^/]*\.service\)$|\2|p' "/proc/$who/cgroup" | head -n 1)
  if [ -n "$unit" ] && [ "$unit" != koinode.service ]; then
    printf '%s %s\n' "TCP port $1 is in use by $process_name (pid $who) of the systemd unit $unit." \
      "koi starts the program itself, so run: systemctl disable --now $unit"
  else
    printf '%s %s\n' "TCP port $1 is in use by $process_name (pid $who)." \
      "Stop it and keep it from starting at boot, or choose another port."
  fi
)

refuse_taken_port() {
  if port_owner "$1" >&2; then
    exit 1
  fi
}

# warn_if_enabled UNIT...: the distribution's unit, under one of these names, may take the port at boot.
# koi blocks those that the template's script `units` prints.
warn_if_enabled() {
  [ -d /run/systemd/system ] || return 0
  while [ $# != 0 ] && [ "$(systemctl is-enabled "$1" 2>/dev/null)" != enabled ]; do shift; done
  [ $# = 0 ] || { [ -e units ] && bash ./units | grep -qxF "$1"; } ||
    echo "The unit $1 is enabled and starts at boot. Unless it is another instance: systemctl disable $1"
}

# For how long after its last refusal a server counts as turning clients away.
# shellcheck disable=SC2034 # the callers read it
REFUSAL_SECONDS=10

# report_limit CODE TEXT ADVICE [LEVEL]: a server turns clients away. Below that feature level it is a notice:
# earlier releases did not report it, so it must not stop an upgrade.
report_limit() {
  if [ "${KOI_FEATURE_LEVEL:-0}" -ge "${4:-0}" ]; then
    printf 'KOI_PROBLEM [%s critical] %s\n' "$1" "$2"
  else
    printf 'KOI_NOTICE [%s] %s\n' "$1" "$2"
  fi
  printf 'KOI_ADVICE %s\n' "$3"
}
