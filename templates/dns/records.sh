# shellcheck shell=bash
# Reads and updates the records on one name server, which is `server`.
#
# The TXT record _koi.NAME holds the cluster and the epoch of the last update. An update requires the value
# that was read before it, so the server rejects one that arrives after a later master's.
#
# What dig and nsupdate print is never passed on, because it can quote a malformed key. Both go on unsigned
# with such a key, so every update follows a query whose answer was signed.
# shellcheck disable=SC2154 # the variables of parameters.sh

ANSWER_SECONDS=3

# problem CODE TEXT ADVICE: always fails.
problem() {
  printf 'KOI_PROBLEM [%s] %s\nKOI_ADVICE %s\n' "$@"
  return 1
}

unreachable() {
  problem DNS_SERVER_UNREACHABLE "the name server $server does not answer on TCP port $port" \
    "check that server, the parameter server, and the way to it"
}

# Sets `found` to the name's addresses as "TTL TYPE ADDRESS", and `texts` to the values of its TXT record.
read_records() {
  local answer owner seconds kind data signed=0 authoritative=0
  found=() texts=()
  answer=$(timeout --foreground "$ANSWER_SECONDS" dig -r "@$server" -p "$port" -k "$key_file" \
    +tcp +keepopen +tries=1 +norecurse +noall +comments +answer +additional \
    -q "$name." -t A -q "$name." -t AAAA -q "_koi.$name." -t TXT 2>&1) || {
    unreachable
    return
  }
  while read -r owner seconds _ kind data; do
    case ${owner,,},$kind in
      "$name.,A" | "$name.,AAAA")
        normalize_address "$data" || normal=$data
        found+=("$seconds $kind $normal")
        ;;
      "_koi.$name.,TXT") texts+=("$data") ;;
      ';;,aa;' | ';;,aa') ((++authoritative)) ;;
      *,TSIG) ((++signed)) ;;
    esac
  done <<<"$answer"
  if [[ $answer == *";; Couldn't verify signature"* ]]; then
    problem DNS_UPDATE_REFUSED "key_file: the name server $server does not accept the key" \
      "give both the same key name, algorithm and secret; their clocks must agree within 5 minutes"
  elif ((signed != 3)) && [[ -r $key_file && ${answer,,} == *'permission denied'* ]]; then
    problem DNS_MISCONFIGURED "key_file: dig may not read $key_file, as under AppArmor's profile for it" \
      "add \`$(readlink -f "$key_file") r,\` to /etc/apparmor.d/local/dig, and reload AppArmor"
  elif ((signed != 3)); then
    problem DNS_MISCONFIGURED "key_file: $key_file holds no usable TSIG key" \
      "give it the output of \`tsig-keygen koi\`"
  elif ((authoritative != 3)); then
    problem DNS_UPDATE_REFUSED "the name server $server gives no authoritative answer for $name" \
      "check the parameters name and server, that the zone is loaded, and that the key may query it"
  fi
}

# send_update LINE...: sets `outcome` to NOERROR or the server's error code, or to nothing without an answer.
send_update() {
  local answer
  outcome=''
  if answer=$(printf '%s\n' "server $server $port" "zone $zone." "check-names off" "$@" send |
    timeout --foreground "$ANSWER_SECONDS" nsupdate -v -k "$key_file" 2>&1); then
    outcome=NOERROR
  elif [[ $answer =~ update\ failed:\ ([A-Z]+) ]]; then
    outcome=${BASH_REMATCH[1]}
  fi
}

explain_outcome() {
  case $outcome in
    NOERROR) ;;
    '') unreachable ;;
    NOTAUTH | NOTZONE)
      problem DNS_UPDATE_REFUSED "zone: the name server $server has no zone $zone ($outcome)" \
        "set the parameter zone to the one that holds $name"
      ;;
    REFUSED | NOTIMP)
      problem DNS_UPDATE_REFUSED "the name server $server refuses to update $name ($outcome)" \
        "it must be the zone's primary, and let the key update A and AAAA of $name and TXT of _koi.$name"
      ;;
    YXRRSET)
      problem DNS_UPDATE_REFUSED "name: $name or _koi.$name is a CNAME on the name server $server" \
        "delete that CNAME, or choose another name"
      ;;
    *)
      problem DNS_UPDATE_REFUSED "the name server $server fails to update $name ($outcome)" \
        "see its log; BIND must be able to write beside the zone's file"
      ;;
  esac
}

# Tests the key and the server's policy with an update that deletes records which do not exist.
try_update() {
  send_update "prereq nxrrset $name. CNAME" "prereq nxrrset _koi.$name. CNAME" \
    "update delete $name. A 0.0.0.0" "update delete $name. AAAA ::" "update delete _koi.$name. TXT test"
  explain_outcome
}

# Sets `own_text` and `wanted`, as read_records would find them after this master's update.
describe_wanted() {
  local address other='[^A-Za-z0-9_.-]'
  local -A distinct=()
  own_text="\"koi cluster=$cluster epoch=$KOI_EPOCH group=${KOI_GROUP//$other/_}"
  own_text+=" node=${KOI_NODE//$other/_}\""
  for address in "${addresses[@]}"; do
    normalize_address "$address"
    distinct["$ttl $type $normal"]=1
  done
  wanted=("${!distinct[@]}")
}

has_wanted_addresses() {
  local record IFS='|'
  ((${#found[@]} == ${#wanted[@]})) || return 1
  for record in "${wanted[@]}"; do
    [[ "|${found[*]}|" == *"|$record|"* ]] || return 1
  done
}

# find_claim [EPOCH]: whether the TXT record is that of another cluster or group, or of another master
# since EPOCH. It then sets `claim` to a sentence.
find_claim() {
  local text word='([A-Za-z0-9_.-]+)'
  local pattern="^\"koi cluster=$word epoch=([1-9][0-9]{0,17}) group=$word node=$word\"\$"
  for text in "${texts[@]}"; do
    [[ $text != "${own_text-}" && $text =~ $pattern ]] || continue
    claim="on $server, $name was last written by ${BASH_REMATCH[4]} for the group ${BASH_REMATCH[3]}"
    if [[ ${BASH_REMATCH[1]} != "$cluster" ]]; then
      claim+=" of another cluster"
      return 0
    elif [[ ${BASH_REMATCH[3]} != "${KOI_GROUP//[^A-Za-z0-9_.-]/_}" ]]; then
      return 0 # each group counts its own epochs
    elif (($# > 0)) && ((BASH_REMATCH[2] >= $1)); then
      claim+=" in epoch ${BASH_REMATCH[2]}, and this is epoch $1"
      return 0
    fi
  done
  return 1
}

# Replaces the addresses and the TXT record in one step, if that record is still as it was read.
replace_records() {
  local changes=("update delete $name. A" "update delete $name. AAAA" "update delete _koi.$name. TXT"
    "${wanted[@]/#/update add $name. }" "update add _koi.$name. $ttl TXT $own_text")
  outcome=NXRRSET
  ((${#texts[@]} == 0)) || send_update "${texts[@]/#/prereq yxrrset _koi.$name. TXT }" "${changes[@]}"
  # Values that were read may come from a wildcard, and then the record itself does not exist.
  [[ $outcome != NXRRSET ]] || send_update "prereq nxrrset _koi.$name. TXT" "${changes[@]}"
}

# publish: makes the server answer with this node's addresses. With `overwrite` it does so despite a claim.
# Its last line says what the server answers now: `right`, `updated`, `wrong` or `unknown`.
publish() {
  local attempt state=right
  for attempt in 1 2 3 4; do
    read_records || { echo unknown && return; }
    if has_wanted_addresses && [[ ${texts[*]} == "$own_text" ]]; then
      echo "$state"
      return
    fi
    if [[ ${1-} != overwrite ]] && find_claim "$KOI_EPOCH"; then
      problem DNS_NAME_CLAIMED "$claim" \
        "if no other group or cluster uses the name, run \`bash $reset_script\` on $KOI_NODE"
      break
    elif ((attempt == 4)); then
      try_update && problem DNS_UPDATE_REFUSED "the name server $server does not keep the update of $name" \
        "see its log: something else may write the name, or the update may go to another view"
      break
    fi
    replace_records
    state=updated
    # A failed prerequisite means that another update came first, so the records are read again.
    [[ $outcome == YXRRSET ]] || explain_outcome || break
  done
  if has_wanted_addresses; then echo unknown; else echo wrong; fi
}

# on_each_server COMMAND...: runs it for all servers at once, and prints the results in their order.
on_each_server() {
  local server pipe pipes=()
  for server in "${servers[@]}"; do
    exec {pipe}< <("$@")
    pipes+=("$pipe")
  done
  for pipe in "${pipes[@]}"; do
    cat <&"$pipe"
  done
}
