#!/bin/bash
# Lets the kernel say whether this machine's firewall would admit a new connection of a client.
# The rules are copied into a new network namespace, and the client's address is given to a second one.
# Nothing changes on the machine, and no packet leaves it.
#
#   firewall-trial.sh digest                             prints a digest of the rules; nothing without any
#   firewall-trial.sh try CLIENT ADDRESS PORT [DEVICE]   exits with 0 or REJECTED
#
# An empty ADDRESS is the machine's own. DEVICE is the interface that a virtual IP is configured for.
# With any other exit code, the last line gives the reason. Everyone may read it, so it quotes no rule.
set -u -o pipefail
export LC_ALL=C PATH=$PATH:/usr/sbin:/sbin
REJECTED=10
BEYOND_A_COPY='[[:space:]](queue|ipsec|ether saddr|NFQUEUE|--mac-source|-m policy)[[:space:]]'

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

has() { command -v "$1" >/dev/null; }

# Calls the function with the name of each program of iptables, without "-save", that may have rules.
each_iptables() {
  local family name
  for family in ip ip6; do
    name=
    [[ ! -r /proc/net/${family}_tables_names ]] || read -r name <"/proc/net/${family}_tables_names"
    if [[ $name ]] && has "${family}tables-legacy-save"; then "$1" "${family}tables-legacy" || return; fi
    if has "${family}tables-nft-save"; then "$1" "${family}tables-nft" || return; fi
  done
}

saved() { "$1-save" | sed '/^#/d; s/ \[[0-9]*:[0-9]*\]$//'; }

rules() {
  if has nft; then nft -s list ruleset || return; fi
  each_iptables saved
} 2>/dev/null

in_copy() { nsenter --net="$copy" "$@"; }

in_origin() { nsenter --net="$origin" "$@"; }

# The lock of the machine's own iptables stays free.
copy_iptables() { saved "$1" | XTABLES_LOCKFILE=/dev/null in_copy "$1-restore"; }

# nft cannot load what iptables has made. A table with an owner would end with the nft that loads it.
copy_rules() {
  local family name table
  each_iptables copy_iptables || return
  while read -r _ family name; do
    [[ $name ]] || continue
    table=$(nft -s list table "$family" "$name" 2>&1) || return
    if [[ $table == *'managed by iptables-nft'* || $table == *' xt '* ]]; then
      [[ $family == ip* ]] || return
      table=$("${family}tables-nft-save" -t "$name" 2>&1) && [[ $table != *incompatible* ]] || return
    else
      in_copy nft delete table "$family" "$name" # iptables may have restored a part of it
      sed '/^\tflags .*owner/d' <<<"$table" | in_copy nft -f - || return
    fi
  done <<<"$(! has nft || nft list tables)"
} 2>/dev/null

# Rules may name any of the machine's interfaces.
connect_namespaces() {
  local name number=0 flags='' neighbour="neighbour add $address lladdr 02:00:00:00:00:01 dev client"
  [[ $client != *:* ]] || flags=nodad
  if [[ $on_link && $client != *:* ]]; then # the rules for ARP count too
    neighbour=
    in_copy sh -c 'cd /proc/sys/net/ipv4/conf && echo 0 | tee all/arp_ignore default/arp_ignore' >/dev/null
  fi
  in_copy ip link add name "$device" address 02:00:00:00:00:01 type veth \
    peer name client address 02:00:00:00:00:02 netns "$origin" || return
  for name in $(ip -br link | sed 's/[@ ].*//'); do
    if [[ $name != "$device" && $name != lo && $all == *"$name"* ]]; then
      in_copy ip link add name "$name" type veth peer name "koi-trial$((number++))" || return
    fi
  done
  in_copy ip -batch - <<END || return
link set lo up
link set $device up
address add $address dev $device $flags
route add $client dev $device
neighbour add $client lladdr 02:00:00:00:00:02 dev $device
END
  in_origin ip -batch - <<END
link set client up
address add $client dev client $flags
route add $address dev client
$neighbour
END
} 2>/dev/null

# segments in_copy|in_origin FIELD: a counter of TCP.
segments() {
  local names values place
  { read -ra names && read -ra values; } < <("$1" grep '^Tcp:' /proc/self/net/snmp)
  for place in "${!names[@]}"; do [[ ${names[place]} != "$2" ]] || echo "${values[place]}"; done
}

# Sets `opened` to the path of a new namespace, which lasts until this script has ended.
new_namespace() {
  local pid name descriptor
  # shellcheck disable=SC2016
  coproc unshare --net sh -c 'echo $$ "$(readlink /proc/self/ns/net)"; read -r _'
  read -r -u "${COPROC[0]}" pid name && exec {descriptor}<"/proc/$pid/ns/net" || return
  echo >&"${COPROC[1]}"
  wait
  opened=/proc/self/fd/$descriptor
  # With the /proc of another PID namespace, that number would be another process.
  [[ $(readlink "$opened") == "$name" && ! $opened -ef /proc/self/ns/net ]]
} 2>/dev/null

# The interface whose network has this address, on which the packets for it arrive. Empty if there is none.
link_of() {
  local route
  route=$(ip -o route get fibmatch "$1" 2>&-)
  [[ $route != *' via '* && $route =~ \ dev\ ([^ ]+) && ${BASH_REMATCH[1]} != lo ]] || return 0
  [[ $(ip -o -d link show dev "${BASH_REMATCH[1]}") == *' dummy '* ]] || echo "${BASH_REMATCH[1]}"
}

try() {
  client=$1 address=$2
  [[ $client$address =~ ^[0-9a-f.:]+$ && $3 =~ ^[0-9]+$ ]] || fail "these are no addresses"
  route=$(ip -o route get "$client" 2>&-) || fail "this node has no route to the client $client"
  [[ $route != local* ]] || exit 0
  [[ $route =~ \ dev\ ([^ ]+).*\ src\ ([^ ]+) ]] || fail "the route to the client $client has no source"
  on_link='' routed=${BASH_REMATCH[1]} address=${address:-${BASH_REMATCH[2]}}
  [[ -z $2 ]] || on_link=${4:-$(link_of "$2")}
  device=${on_link:-$routed}
  all=$(rules) || fail "koinode may not read the rules"
  if [[ $(tr '\n' ' ' <<<"$all" | sed 's/"[^"]*"//g') =~ $BEYOND_A_COPY ]]; then
    fail "the rules depend on a queue, IPsec or a hardware address"
  fi
  { new_namespace && copy=$opened && new_namespace && origin=$opened; } ||
    fail "koinode may not make a network namespace"
  connect_namespaces || fail "koinode cannot make virtual interfaces"
  copy_rules || fail "the rules cannot be copied"
  # Nothing listens, so a connection that is admitted is refused at once.
  # shellcheck disable=SC2016
  in_origin timeout 0.5 bash -c ': <"/dev/tcp/$0/$1"' "$address" "$3" 2>&-
  [[ $(segments in_copy InSegs) != [1-9]* || $(segments in_origin InSegs) != [1-9]* ]] || exit 0
  [[ $(segments in_origin OutSegs) == [1-9]* ]] || fail "the trial has sent nothing"
  exit $REJECTED
}

if [[ $1 == digest ]]; then
  has nft || has iptables-save || fail "neither nft nor iptables is installed"
  all=$(rules) || fail "koinode may not read the rules"
  [[ -z $all ]] || cksum <<<"$all"
else
  try "${@:2}"
fi
