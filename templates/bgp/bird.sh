# shellcheck shell=bash
# bird.sh ADDRESS...: prints what BIRD 2 or 3 knows, as the facts that findings.awk describes.
set -u

protocols=$(birdc -r show protocols all 2>&1) || { echo "$protocols" && exit 1; }
# Both fail without a BFD protocol, and the second also in BIRD 2.0.
bfd=$(birdc -r show bfd sessions 2>&1; birdc -r show bfd sessions all 2>&1)

# BIRD lets the kernel choose the source port of BFD.
ports=$(</proc/sys/net/ipv4/ip_local_port_range)

sessions=$(printf '%s\n' "$bfd" "$protocols" | awk -v ports="$ports" '
  function host(address) { sub(/%.*/, "", address); return address }
  function flush() {
    if (name != "") {
      printf "session %s %s %s %d %d %s\n", name, state, (families == "" ? "-" : families),
        detection[neighbour] * 1000 + 0.5, hold * 1000, (restarts && retains ? "graceful" : "-")
      if (neighbour in unanswered) print "unanswered", name, ports + 0
    }
    name = families = neighbour = side = ""; state = "down"; hold = restarts = retains = 0
  }

  # The router waits for our interval times our multiplier. BIRD 2.0 shows only how long this node waits,
  # which is the same if both have the same settings.
  /^[0-9a-f.:]+ +[^ ]+ +Up / { interval[$1] = $(NF - 1); detection[$1] = $NF; next }
  /^[0-9a-f.:]+ +[^ ]+ +(Down|Init) / { unanswered[$1] = 1; next }
  /^  Address:/ { peer = $2 }
  /^  (Local|Remote) parameters:/ { parameters = $1 }
  /^    Multiplier:/ && parameters == "Local" { detection[peer] = interval[peer] * $2 }

  /^[^ \t]/ { flush(); if ($2 == "BGP") name = $1 }
  /^    Neighbor range:/ { name = "" } # It only accepts sessions, which are listed by themselves.
  /^  BGP state: +Established/ { state = "up" }
  /^    Neighbor address:/ { neighbour = host($3) }
  /^    (Local|Neighbor) capabilities/ { side = $1 }
  /^        AF supported: +ipv/ && side == "Local" { restarts = 1 }
  /^      Graceful restart/ && side == "Neighbor" { retains = 1 }
  /^    Hold timer:/ { hold = $3; sub(/.*\//, "", hold) }
  /^  Channel / { channel = $2 }
  /^    State:/ && channel ~ /^ipv[46]$/ && (state == "down" || $2 == "UP") { families = families channel }
  END { flush() }
') || exit

while read -r _ name state families _; do
  for address; do
    [[ $address == *:* ]] && family=ipv6 || family=ipv4
    [[ $state == up && $families == *$family* ]] || continue
    # "exported" lists what the session has got. "export" would only run the filter again.
    if [[ $(birdc -r show route "$address" exported "'$name'" 2>&1) == *$'\nTable '* ]]; then
      echo "exported $address $name"
    fi
  done
done <<<"$sessions"
echo "$sessions"
