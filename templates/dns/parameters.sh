# shellcheck shell=bash
# Reads and checks the parameters. Only values that have passed here reach dig and nsupdate.
# A function that fails leaves the reason in `cause`.
# shellcheck disable=SC2034 # the other files use the results

refuse() {
  cause=$1
  return 1
}

# normalize_address TEXT: sets `normal` to one spelling of the IP address, and `type` to A or AAAA.
normalize_address() {
  local byte='(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])' part='([0-9a-f]{1,4}(:[0-9a-f]{1,4})*)?'
  local text=${1,,} head tail groups
  if [[ $text =~ ^$byte(\.$byte){3}$ ]]; then
    normal=$text type=A
    ((${text%%.*} > 0 && ${text%%.*} < 224))
    return
  fi
  [[ $text =~ ^$part(::$part)?$ ]] || return 1
  IFS=: read -r -a head <<<"${text%%::*}"
  groups=("${head[@]}")
  if [[ $text == *::* ]]; then
    IFS=: read -r -a tail <<<"${text#*::}"
    groups+=(0)
    while ((${#groups[@]} + ${#tail[@]} < 8)); do groups+=(0); done
    groups+=("${tail[@]}")
  fi
  ((${#groups[@]} == 8)) || return 1
  printf -v normal '%04x:' "${groups[@]/#/0x}"
  normal=${normal%:} type=AAAA
  [[ $normal != @(0000|fe80|ff??):* || $normal == 0000:0000:0000:0000:0000:0000:0000:0001 ]]
}

# check_addresses PARAMETER ADDRESS...
check_addresses() {
  local address
  for address in "${@:2}"; do
    normalize_address "$address" ||
      refuse "$1: expected the IPv4 or IPv6 address of a host, such as 192.0.2.53, found '$address'" || return
  done
}

# check_name PARAMETER NAME: 248 characters leave room for the label _koi.
check_name() {
  local label='[a-z0-9_]([a-z0-9_-]{0,61}[a-z0-9_])?'
  [[ $2 =~ ^$label(\.$label)*$ && ${#2} -le 248 && $2 == *[a-z]* ]] ||
    refuse "$1: expected a DNS name of letters, digits and hyphens, such as db.example.com, found '$2'"
}

read_parameters() {
  local line
  local -A given=([name]='' [zone]='' [server]='' [address]='' [key_file]='' [ttl]=5 [port]=53)
  while IFS= read -r line; do
    [[ $line != ?*=* ]] || given[${line%%=*}]=${line#*=}
  done <<<"${KOI_SETTINGS-}"
  name=${given[name],,} zone=${given[zone],,}
  name=${name%.} zone=${zone%.} key_file=${given[key_file]} ttl=${given[ttl]} port=${given[port]}
  # This derived value is no password. It tells this cluster's records from those of another.
  cluster=unknown
  [[ ! -r secrets/dns ]] || read -r -n 16 cluster <secrets/dns
  cluster=${cluster//[^A-Za-z0-9]/_}
  read -r -a servers <<<"${given[server]//,/ }"
  read -r -a addresses <<<"${given[address]//,/ }"

  [[ -z ${KOI_GATEWAY-} ]] ||
    refuse "cluster.tiebreak gateway does not allow the template dns, because its epochs can repeat, so a \
name server could not tell the master from a former one; use a virtual IP, or a witness" || return
  check_name name "$name" || return
  [[ $name == *.* ]] || refuse "name: expected a full name such as db.example.com, found '$name'" || return
  check_name zone "${zone:=${name#*.}}" || return
  [[ .$name == *".$zone" ]] || refuse "zone: $name is not in the zone $zone" || return
  check_addresses server "${servers[@]:-${given[server]}}" || return
  check_addresses address "${addresses[@]}" || return
  [[ $ttl =~ ^(0|[1-9][0-9]{0,4})$ ]] || refuse "ttl: expected a number of seconds, found '$ttl'" || return
  [[ $port =~ ^[1-9][0-9]{0,4}$ ]] || refuse "port: expected a port number, found '$port'"
}

# Without the parameter `address`, a node publishes its source address for the first server that has a route.
find_addresses() {
  local server source
  ((${#addresses[@]} == 0)) || return 0
  for server in "${servers[@]}"; do
    [[ $(ip route get "$server" 2>&1) =~ \ src\ ([0-9a-f.:]+) ]] || continue
    source=${BASH_REMATCH[1]}
    [[ $source != @(127.*|::1|fe80:*) ]] ||
      refuse "address: this node reaches $server from $source, which is of no use to clients; give address" ||
      return
    addresses=("$source")
    return 0
  done
}
