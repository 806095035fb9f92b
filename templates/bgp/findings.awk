# Judges these facts, and prints the lines of a status script:
#
#   address ADDRESS/LENGTH held|absent     whether koi has put it on this node
#   unreachable|silent CAUSE               the daemon could not be asked, or did not answer in time
#   session NAME up|down FAMILIES BFD HOLD graceful|-
#   exported ADDRESS/LENGTH NAME           the daemon has sent the route on that session
#   unanswered NAME PORT                   its BFD is on but not up, and uses source ports from PORT upward
#
# BFD and HOLD are the milliseconds after which the router gives a silent node up, or 0 for never.
# The exit code has bit 1 if clients could not reach an address on this node, and bit 4 if the addresses and
# the routes disagree.

function finding(kind, code, text, advice) {
  printf "KOI_%s [%s] %s\nKOI_ADVICE %s\n", kind, code, text, advice
}

function problem(code, text, advice) { finding("PROBLEM", code, text, advice) }

function critical(code, text, advice) {
  problem(code " critical", text, advice)
  fails = 1
}

function append(list, item) { return list == "" ? item : list ", " item }

function family(address) { return address ~ /:/ ? "ipv6" : "ipv4" }

# By default, the sessions that carry the family of an address count.
function choose_sessions(   i, j, names, count) {
  count = split(ENVIRON["BGP_SESSIONS"], names, /[, ]+/)
  for (i = 1; i <= count; i++) if (names[i] != "") chosen[++chosen_count] = names[i]
  if (chosen_count > 0) return
  for (i = 1; i <= session_count; i++) {
    for (j = 1; j <= address_count; j++) {
      if (index(families[sessions[i]], family(addresses[j]))) {
        chosen[++chosen_count] = sessions[i]
        break
      }
    }
  }
}

function judge_addresses(   i, j, address, name, sent, unsent) {
  for (i = 1; i <= address_count; i++) {
    address = addresses[i]
    sent = unsent = ""
    for (j = 1; j <= chosen_count; j++) {
      name = chosen[j]
      if (!up[name] || !index(families[name], family(address))) continue
      if ((address, name) in exported) sent = append(sent, name)
      else unsent = append(unsent, name)
    }
    if (sent unsent == "") {
      without_session = append(without_session, address)
    } else if (held[address] && sent == "") {
      unexported = append(unexported, address)
    } else if (held[address] && unsent != "") {
      incomplete = append(incomplete, address " to " unsent)
    } else if (!held[address] && sent != "") {
      stray = append(stray, address)
    } else if (held[address]) {
      announced = append(announced, address)
    }
    if (!held[address] && is_master) missing = append(missing, address)
  }
}

function judge_sessions(   i, name) {
  for (i = 1; i <= chosen_count; i++) {
    name = chosen[i]
    if (!up[name]) {
      down = append(down, name (name in families ? "" : " (not configured)"))
      continue
    }
    established++
    if (graceful[name]) restarting = append(restarting, name)
    if (bfd[name] == 0) {
      without_bfd = append(without_bfd, name)
      if (name in low_port) has_low_port = 1
      if (hold[name] == 0 || hold[name] > lease_wait) needs_bfd = 1
    } else if (lease_wait > 0 && bfd[name] > lease_wait) {
      slow = append(slow, name " (" bfd[name] " ms)")
    }
  }
}

function report() {
  if (without_session != "") {
    critical("BGP_NO_SESSION", "no BGP session is established that could announce " without_session \
      (down == "" ? "" : "; down: " down), "run " show_sessions " there, and check the router")
  } else if (down != "") {
    problem("BGP_SESSION_DOWN", "a BGP session is down: " down,
      "run " show_sessions " there, and check the router")
  }
  if (unexported != "") {
    critical("BGP_NOT_EXPORTED", daemon " does not announce " unexported ", although this node has it",
      "make " daemon " learn the addresses of lo, and let its export filter pass this one")
  }
  if (incomplete != "") {
    problem("BGP_EXPORT_INCOMPLETE", daemon " does not announce " incomplete,
      "correct the export filter, or leave that session out of the parameter sessions")
  }
  if (stray != "") {
    problem("BGP_STRAY_ROUTE", daemon " announces " stray ", although koi has not put it on this node",
      "remove the static route, or the address that was added by hand: it draws clients from the master")
  }
  if (missing != "") {
    problem("BGP_ADDRESS_MISSING", "the master does not have " missing,
      "give the group a vip with this address and interface lo, or correct the parameter address")
  }
  if (without_bfd != "") {
    finding(needs_bfd ? "PROBLEM" : "NOTICE", "BGP_BFD_MISSING", "BFD is not up for " without_bfd \
      ", so the router keeps the route of a dead master for BGP's hold time",
      has_low_port ? "turn BFD on at the router. If it is on, it may drop source ports below 49152: set " \
        "the sysctl net.ipv4.ip_local_port_range to \"49152 65535\" here, and restart BIRD" : \
        "turn BFD on for this session, here and on the router; see " show_bfd)
  }
  if (slow != "") {
    problem("BGP_BFD_SLOW", "BFD takes longer than the lease wait of " lease_wait " ms for " slow,
      "shorten BFD's interval here and on the router, or choose a longer profile; see " show_bfd)
  }
  if (restarting != "") {
    problem("BGP_GRACEFUL_RESTART", "graceful restart is on for " restarting \
      ", so the router may keep the route of a dead master",
      "turn it off in " daemon ", and reset the session")
  }
  printf "KOI_REPORT %s%d of %d sessions up\n", (announced == "" ? "" : "announces " announced "; "),
    established, chosen_count
}

BEGIN {
  is_bird = ENVIRON["BGP_DAEMON"] == "bird"
  daemon = is_bird ? "BIRD" : "FRR"
  show_sessions = is_bird ? "`birdc show protocols all`" : "`vtysh -c 'show bgp neighbors'`"
  show_bfd = is_bird ? "`birdc show bfd sessions`" : "`vtysh -c 'show bfd peers'`"
  is_master = ENVIRON["KOI_STATE"] == "Master" && ENVIRON["KOI_IS_PROMOTED"] == "1"
  lease_wait = ENVIRON["KOI_LEASE_WAIT_MS"] + 0
}

$1 == "address" { addresses[++address_count] = $2; held[$2] = $3 == "held"; holds += held[$2] }
$1 == "unanswered" && $3 < 49152 { low_port[$2] = 1 } # RFC 5881, section 4
$1 == "exported" { exported[$2, $3] = 1 }
$1 == "unreachable" || $1 == "silent" { unreachable = $1; cause = substr($0, length($1) + 2) }
$1 == "session" {
  sessions[++session_count] = $2
  up[$2] = $3 == "up"; families[$2] = $4; bfd[$2] = $5 + 0; hold[$2] = $6 + 0; graceful[$2] = $7 == "graceful"
}

END {
  if (unreachable) {
    critical("BGP_DAEMON_UNREACHABLE", daemon " cannot be asked: " cause,
      "run `systemctl restart " ENVIRON["BGP_DAEMON"] "` there")
    print "KOI_REPORT " daemon " cannot be asked"
    # A hung FRR keeps its sessions alive and withdraws nothing, so clients would not follow a move.
    exit !(unreachable == "silent" && !is_bird && holds)
  }
  choose_sessions()
  judge_addresses()
  judge_sessions()
  report()
  exit fails + (unexported incomplete stray missing == "" ? 0 : 4)
}
