# shellcheck shell=bash
# frr.sh ADDRESS...: prints what FRR knows, as the facts that findings.awk describes.
set -u

# The first command only shows that zebra answers: without it, bgpd would not learn of a move.
commands=(-c 'show ip route 127.0.0.0/8 json' -c 'show bgp neighbors json')
for address; do
  [[ $address == *:* ]] && family=ipv6 || family=ipv4
  commands+=(-c "show bgp $family unicast $address json")
done
# vtysh ends at the first command that fails, as this one does without bfdd.
answer=$(vtysh "${commands[@]}" -c 'show bfd peers json' 2>&1)

json='^[][{} ]'
grep "$json" <<<"$answer" | jq --slurp --raw-output --arg addresses "$*" \
  --arg cause "$(grep -v "$json" <<<"$answer" | tail -n 1)" '
  ($addresses | split(" ")) as $addresses
  | if length < 2 + ($addresses | length) then "\($cause)\n" | halt_error(1) else . end
  | (.[2 + ($addresses | length)] // []) as $bfd
  | (.[1] | to_entries[] | select(.value.bgpState?) | .key as $name | .value
     | (.bgpState == "Established") as $up
     | .hostForeign as $router
     | [("ipv4", "ipv6") as $family
        | select(if $up then .neighborCapabilities.multiprotocolExtensions[$family + "Unicast"]
                   .advertisedAndReceived
                 else .addressFamilyInfo[$family + "Unicast"] end)
        | $family] as $families
     # The router waits for our multiplier times the interval that both have agreed on.
     | [select(.peerBfdInfo) | $bfd[] | select(.peer == $router and .status == "up")
        | ."detect-multiplier" * ([."transmit-interval", ."remote-receive-interval"] | max)] as $detection
     | (.gracefulRestartInfo | "\(.localGrMode) \(.remoteGrMode)" | test("^Restart.* (Helper|Restart)"))
       as $graceful
     | ["session", $name, if $up then "up" else "down" end, ($families | add) // "-",
        ($detection | max) // 0, .bgpTimerHoldTimeMsecs // 0, if $graceful then "graceful" else "-" end]
     | map(tostring) | join(" ")),
    (range($addresses | length) as $i | .[2 + $i] | (., .paths[]?) | .advertisedTo // {} | keys[]
     | "exported \($addresses[$i]) \(.)")'
