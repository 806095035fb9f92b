#define _GNU_SOURCE
#include "vip.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"
#include "neighbour.h"
#include "netlink.h"
#include "report.h"
#include "vip_placement.h"
#include "vip_record.h"

enum { DONE = 0, FAILED = 1, USAGE = 2, MASTER = 90, STANDBY = 91, NOT_READY = 93 };
enum { DERIVED_VERDICT_LEVEL = 4 };

enum {
  PROBE_MS = 21, /* clients wait meanwhile; a host on the same link answers within a millisecond or two */
  LONGEST_PROBE_MS = 1000,
  EARLY_REPEATS = 3, /* switches with ARP inspection disable a port at 15 packets a second */
  FIRST_REPEAT_MS = 125, /* of the announcement; the interval doubles */
  LAST_REPEAT_MS = 32 * 1000,
  RECONFIGURATION_MS = 10 * 1000, /* enough for DHCP with a repeated request */
};

static bool remove_all_addresses(const struct vip_config *config) {
  struct ip *ips = new_array(config->address_count, sizeof *ips);
  for (size_t i = 0; i < config->address_count; i++) ips[i] = config->addresses[i].ip;
  size_t failed;
  bool gone = remove_addresses(ips, config->address_count, true, &failed)
      || report_errno(config->addresses[failed].text, "remove the address");
  free(ips);
  return gone;
}

static bool remove_all_routes(const struct vip_config *config) {
  struct route *routes = new_array(config->route_count, sizeof *routes);
  for (size_t i = 0; i < config->route_count; i++) routes[i] = config->routes[i].route;
  size_t failed;
  bool gone = remove_routes(routes, config->route_count, &failed)
      || report_errno(config->routes[failed].text, "remove the route");
  free(routes);
  return gone;
}

/* The addresses go first, because only they can clash with the next master. */
static bool remove_all(const struct vip_config *config) {
  bool addresses_gone = remove_all_addresses(config);
  return remove_all_routes(config) && addresses_gone;
}

/* Whether the node holds the address just as it is placed. */
static bool is_in_place(const struct vip *vip, size_t i) {
  const struct vip_address *address = &vip->config->addresses[i];
  const struct address *present = held_address(vip, address);
  const struct placement *at = &vip->placements[i];
  return present != NULL && present->link == at->link.index && present->prefix == at->prefix
      && (address->label == NULL || strcmp(present->label, address->label) == 0);
}

/* The placed addresses on links with neighbours. The caller frees `items`. */
static struct targets targets_of(const struct vip *vip, bool only_missing) {
  const struct vip_config *config = vip->config;
  struct targets targets = {.items = new_array(config->address_count, sizeof *targets.items)};
  for (size_t i = 0; i < config->address_count; i++) {
    const struct link *link = &vip->placements[i].link;
    if (!link->has_neighbours || (only_missing && is_in_place(vip, i))) continue;
    targets.items[targets.count++] =
        (struct target){.name = config->addresses[i].text, .link = link, .ip = config->addresses[i].ip};
  }
  return targets;
}

static bool read_probe_time(struct targets targets, uint64_t *nanos) {
  const char *setting = getenv("KOI_VIP_PROBE_MS");
  char *end = "";
  long millis = setting == NULL ? PROBE_MS : strtol(setting, &end, 10);
  if (*end != 0 || end == setting || millis < 0 || millis > LONGEST_PROBE_MS) {
    return report(targets.items[0].name, "KOI_VIP_PROBE_MS is '%s': expected 0 to %d", setting,
        LONGEST_PROBE_MS);
  }
  *nanos = (uint64_t) millis * MILLI;
  return true;
}

static bool require_unanswered(struct probe probe) {
  if (probe.result == PROBE_FAILED) return report_errno(probe.target->name, "probe for duplicates");
  if (probe.result == PROBE_UNANSWERED) return true;
  char mac[MAC_TEXT_SIZE];
  return report(probe.target->name, "already in use on %s by the host with MAC address %s",
      probe.target->link->name, answering_mac(&probe, mac));
}

static bool probe_for_duplicates(struct neighbour_sockets sockets, struct targets targets, bool early) {
  uint64_t nanos = 0;
  if (!read_probe_time(targets, &nanos)) return false;
  if (nanos == 0) return true;
  return require_unanswered(early ? probe_until_unanswered(sockets, targets, nanos, EARLY_REPEATS)
      : probe_for_owner(sockets, targets, nanos));
}

static bool require_unused(const struct vip *vip, struct neighbour_sockets sockets) {
  if (getenv("KOI_VIP_PROBED") != NULL) return true; /* by the verb probe, a moment ago */
  struct targets missing = targets_of(vip, true);
  bool unused = missing.count == 0 || probe_for_duplicates(sockets, missing, false);
  free(missing.items);
  return unused;
}

static bool remove_misplaced(const struct vip *vip) {
  for (size_t i = 0; i < vip->config->address_count; i++) {
    const struct vip_address *address = &vip->config->addresses[i];
    if (held_address(vip, address) == NULL || is_in_place(vip, i)) continue;
    size_t failed;
    if (!remove_addresses(&address->ip, 1, true, &failed)) {
      return report_errno(address->text, "remove the address");
    }
  }
  return true;
}

static bool add_addresses(const struct vip *vip, bool *changed) {
  const struct vip_config *config = vip->config;
  for (size_t i = 0; i < config->address_count; i++) {
    const struct vip_address *address = &config->addresses[i];
    const struct placement *at = &vip->placements[i];
    if (is_in_place(vip, i)) continue;
    if (add_vip(&address->ip, at->prefix, at->link.index, address->label, at->with_route)) {
      *changed = true;
    } else if (errno == EACCES && address->ip.family == AF_INET6) {
      return report(address->text, "IPv6 is off on %s", at->link.name);
    } else {
      return report_errno(address->text, "add the address");
    }
  }
  for (size_t i = 0; i < config->address_count; i++) {
    if (!is_in_place(vip, i)) await_usable(&config->addresses[i].ip, vip->placements[i].link.index);
  }
  return true;
}

static bool install_route(struct vip *vip, size_t i, bool *changed) {
  const struct vip_route *wanted = &vip->config->routes[i];
  if (held_route(vip, wanted) != NULL) return true;
  *changed = true;
  /* The kernel keeps an IPv6 route whose source address was deleted, without that source. */
  const struct route *outdated = find_route(&vip->table, &wanted->route, true);
  size_t failed;
  if (outdated != NULL && !remove_routes(outdated, 1, &failed)) {
    return report_errno(wanted->text, "remove the route");
  }
  struct route route = wanted->route;
  if (wanted->interface != NULL || route.gateway.family == 0) route.link = vip->route_links[i].index;
  if (add_route(&route)) return true;
  if (errno != EEXIST) return report_errno(wanted->text, "add the route");
  return report(wanted->text, "the node has another route with this destination and metric");
}

/* Routes without a gateway go first, because one of them may lead to the gateway of another. */
static bool add_routes(struct vip *vip, bool *changed) {
  const struct vip_config *config = vip->config;
  if (config->route_count == 0) return true;
  if (!read_node(vip, false)) return false; /* an address that was moved took its routes with it */
  for (int with_gateway = 0; with_gateway <= 1; with_gateway++) {
    for (size_t i = 0; i < config->route_count; i++) {
      bool is_due = (config->routes[i].route.gateway.family != 0) == with_gateway;
      if (is_due && !install_route(vip, i, changed)) return false;
    }
  }
  return true;
}

static bool announce(struct neighbour_sockets sockets, struct targets targets, const char *action) {
  bool all = true;
  for (const struct target *target = targets.items; target < targets.items + targets.count; target++) {
    if (!announce_target(sockets, target)) all = report_errno(target->name, action);
  }
  return all;
}

enum attempt { ADDED, NOT_ADDED, NOT_UNIQUE };

/* Clients are told last, so that a failure before that has misdirected nobody. */
static enum attempt add_all(struct vip *vip, bool *changed) {
  if (!place_all(vip, true)) return NOT_ADDED;
  struct targets targets = targets_of(vip, false);
  struct neighbour_sockets sockets;
  bool opened = open_neighbour_sockets(targets, &sockets)
      || report_errno(targets.items[0].name, "probe for duplicates");
  bool unique = opened && remove_misplaced(vip) && require_unused(vip, sockets);
  bool done = unique && add_addresses(vip, changed) && add_routes(vip, changed)
      && announce(sockets, targets, "announce the address");
  close_neighbour_sockets(sockets);
  free(targets.items);
  return done ? ADDED : unique ? NOT_ADDED : NOT_UNIQUE;
}

/* Reads the node, once the links that this master had are up or have had their time to come back. */
static bool await_links(struct vip *vip, uint64_t deadline) {
  while (read_node(vip, true)) {
    if (check_recorded_links(vip) != LINKS_DOWN || !await_retry(deadline)) return true;
    report(vip->config->addresses[0].text, "waiting for its link to come back");
  }
  return false;
}

/*
 * A master that is promoted again waits for a network manager, as long as its links are up. The node's own
 * address must be back first: a virtual IP that came before it would be the source of the node's packets.
 * `status` must not wait instead, because the daemon counts the address as up until it answers (SAFETY P9).
 */
static int promote(struct vip *vip) {
  uint64_t deadline = read_clock(CLOCK_MONOTONIC) + RECONFIGURATION_MS * MILLI, links_due = link_deadline();
  bool changed = false;
  while (await_links(vip, links_due)) {
    enum recorded_links links = check_recorded_links(vip);
    bool may_wait = links > LINKS_DOWN && read_clock(CLOCK_MONOTONIC) < deadline;
    enum attempt attempt = NOT_ADDED;
    if (may_wait && links == LINKS_UNCONFIGURED) {
      report(vip->config->addresses[0].text, "waiting up to %d s for the node's own address to come back",
          RECONFIGURATION_MS / 1000);
    } else {
      attempt = add_all(vip, &changed);
    }
    if (attempt == ADDED) {
      if (!may_wait) record_links(vip);
      return DONE;
    }
    if (attempt == NOT_UNIQUE || !may_wait) break;
    nanosleep(&(struct timespec){.tv_nsec = RETRY_MS * MILLI}, NULL);
  }
  if (changed) remove_all(vip->config);
  return FAILED;
}

/* The daemon goes by the line, because closing the sockets delays the exit by several milliseconds. */
static int probe_early(struct vip *vip) {
  if (!read_node(vip, true) || !place_all(vip, true)) return FAILED;
  struct targets targets = targets_of(vip, false);
  struct neighbour_sockets sockets;
  bool opened = open_neighbour_sockets(targets, &sockets)
      || report_errno(targets.items[0].name, "probe for duplicates");
  bool unused = opened && (targets.count == 0 || probe_for_duplicates(sockets, targets, true));
  if (unused) {
    puts("KOI_PROGRESS no host answers");
    fflush(stdout);
  }
  close_neighbour_sockets(sockets);
  free(targets.items);
  return unused ? DONE : FAILED;
}

/* What is valid is removed even if another argument is not. */
static int run_removal(const struct vip_config *config, bool all_valid) {
  return !remove_all(config) ? FAILED : all_valid ? DONE : USAGE;
}

static int check(struct vip *vip) { return read_node(vip, true) && place_all(vip, false) ? DONE : FAILED; }

/* Runs a probe for these targets, unless probes are turned off, and frees them. */
static int run_probe(struct targets targets,
    bool (*probe)(struct neighbour_sockets, struct targets, uint64_t nanos)) {
  uint64_t nanos = 0;
  bool passed = targets.count == 0 || read_probe_time(targets, &nanos);
  if (nanos > 0) {
    struct neighbour_sockets sockets;
    passed = open_neighbour_sockets(targets, &sockets) ? probe(sockets, targets, nanos)
        : report_errno(targets.items[0].name, "probe for duplicates");
    close_neighbour_sockets(sockets);
  }
  free(targets.items);
  return passed ? DONE : FAILED;
}

static bool print_taken(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos) {
  struct probe probe = probe_for_owner(sockets, targets, nanos);
  if (!require_unanswered(probe) && probe.result == PROBE_ANSWERED) {
    printf("KOI_TAKEN %s %s\n", probe.target->name, last_report());
  }
  return probe.result != PROBE_FAILED;
}

static bool require_no_rival(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos) {
  const char *text = getenv("KOI_MASTER_ADDRESS");
  struct ip master;
  if (text == NULL || !parse_ip(text, &master)) master = (struct ip){0};
  struct probe other = {0}, probe = probe_for_rival(sockets, targets, nanos, &master, &other);
  if (probe.result != PROBE_ANSWERED) return require_unanswered(probe);
  char first[MAC_TEXT_SIZE], second[MAC_TEXT_SIZE];
  return report(probe.target->name, "another host besides the master has it: the MAC addresses %s and %s "
      "both answer on %s", answering_mac(&probe, first), answering_mac(&other, second),
      probe.target->link->name);
}

/* Checks that `promote` would work here once the master has given the addresses up. */
static int check_successor(struct vip *vip) {
  if (!read_node(vip, true) || !place_all(vip, true)) return FAILED;
  return run_probe(targets_of(vip, true), require_no_rival);
}

/* Prints what `check` accepts, but what an administrator should know before the addresses come into use. */
static int review(struct vip *vip) {
  if (check(vip) != DONE) return FAILED;
  bool routed = getenv("KOI_VIP_ROUTED") != NULL;
  for (size_t i = 0; i < vip->config->address_count; i++) {
    const struct vip_address *address = &vip->config->addresses[i];
    const struct placement *at = &vip->placements[i];
    if (routed && at->link.has_neighbours && !is_in_own_subnet(vip, &address->ip, at->link.index)) {
      printf("%s is in no subnet of %s, and the nodes are in different subnets: clients reach it on this "
          "node only if the routers send it here. To announce it by BGP, put it on lo; "
          "docs/how-to/routed-networks.md has this and other ways\n", address->text, at->link.name);
    }
    if (at->link.is_loopback && address->ip.family == AF_INET && at->prefix < 32) {
      printf("%s on %s makes the master take the whole /%d for itself, and lose its route there. Write /32\n",
          address->text, at->link.name, at->prefix);
    }
    const struct address *own = find_other_prefix(vip, i);
    if (own == NULL) continue;
    printf("%s does not fit %s, whose subnet is a /%d%s\n", address->text, at->link.name,
        own->prefix, at->prefix < own->prefix ? ": the master could lose its route to other subnets" : "");
  }
  struct targets targets = targets_of(vip, true);
  size_t reachable = 0;
  for (size_t i = 0; i < targets.count; i++) {
    if (targets.items[i].link->up) targets.items[reachable++] = targets.items[i];
  }
  targets.count = reachable;
  return run_probe(targets, print_taken);
}

struct holdings { bool any, all; };

/* False: the link of something that the node holds is down. */
static bool find_holdings(struct vip *vip, struct holdings *held) {
  const struct vip_config *config = vip->config;
  struct link link;
  *held = (struct holdings){.all = true};
  for (size_t i = 0; i < config->address_count; i++) {
    const struct address *present = held_address(vip, &config->addresses[i]);
    held->any |= present != NULL;
    held->all &= present != NULL;
    if (present != NULL && !require_link(vip, config->addresses[i].text, present->link, &link)) return false;
  }
  for (size_t i = 0; i < config->route_count; i++) {
    const struct route *present = held_route(vip, &config->routes[i]);
    held->any |= find_removable_route(&vip->table, &config->routes[i].route) != NULL;
    held->all &= present != NULL;
    if (present != NULL && !require_link(vip, config->routes[i].text, present->link, &link)) return false;
  }
  return true;
}

/* Of the routes with one destination, metric and table, the kernel uses the one that it lists first. This is
   no failure: the addresses still serve, and koi never removes another program's route. */
static void report_overridden_routes(const struct vip *vip) {
  for (size_t i = 0; i < vip->config->route_count; i++) {
    const struct vip_route *wanted = &vip->config->routes[i];
    const struct route *own = find_route(&vip->table, &wanted->route, true);
    const struct route *other = find_route(&vip->table, &wanted->route, false);
    if (own == NULL || other == NULL || own < other) continue;
    printf("KOI_PROBLEM [VIP_ROUTE_OVERRIDDEN] The %s is overridden by one with the same destination and "
        "metric that koi did not add. Remove that one with `ip route del`\n", wanted->text);
  }
}

/* Repeats the cause for `koi status`, if it is the daemon that asks. */
static int not_ready(void) {
  const char *level = getenv("KOI_FEATURE_LEVEL");
  if (level != NULL) {
    bool degrades = strtol(level, NULL, 10) >= DERIVED_VERDICT_LEVEL;
    printf("%s [VIP_UNAVAILABLE] This node cannot take %s\n",
        degrades ? "KOI_PROBLEM" : "KOI_NOTICE", last_report());
    puts("KOI_ADVICE check the cable and `ip address` there; koi notices the repair by itself");
  }
  return NOT_READY;
}

static bool remember_links(struct vip *vip) {
  const struct vip_config *config = vip->config;
  for (size_t i = 0; i < config->address_count; i++) {
    const struct address *present = held_address(vip, &config->addresses[i]);
    if (present == NULL) return report(config->addresses[i].text, "the address is not on this node");
    vip->placements[i].link.index = present->link;
  }
  for (size_t i = 0; i < config->route_count; i++) {
    const struct route *present = held_route(vip, &config->routes[i]);
    if (present == NULL) return report(config->routes[i].text, "the route is not on this node");
    vip->route_links[i].index = present->link;
  }
  return true;
}

/* `needs_all`: a master that lacks something says STANDBY, so that it is promoted again. */
static int state_of(struct vip *vip, bool needs_all) {
  struct holdings held;
  if (!await_links(vip, link_deadline()) || !find_holdings(vip, &held)) return FAILED;
  report_overridden_routes(vip);
  bool recorded = check_recorded_links(vip) > LINKS_DOWN;
  if (held.all && !recorded && remember_links(vip)) record_links(vip); /* an earlier release promoted it */
  if (needs_all ? held.all : held.any) return MASTER;
  if (recorded) return STANDBY;
  return place_all(vip, true) ? STANDBY : held.any ? FAILED : not_ready();
}

static int status(struct vip *vip) { return state_of(vip, false); }

static int monitor(struct vip *vip) { return state_of(vip, true); }

/* The link is the first suspect: switching it off or deleting it also removes addresses and routes. */
static bool still_serves(struct vip *vip, bool changed) {
  const struct vip_config *config = vip->config;
  if (changed && !read_node(vip, false)) return false;
  vip->last_link = (struct link){0};
  for (size_t i = 0; i < config->address_count; i++) {
    const struct vip_address *address = &config->addresses[i];
    struct link *link = &vip->placements[i].link;
    if (!require_link(vip, address->text, link->index, link)) return false;
    if (held_address(vip, address) == NULL) {
      return report(address->text, "the address was removed from %s", link->name);
    }
  }
  for (size_t i = 0; i < config->route_count; i++) {
    const struct vip_route *route = &config->routes[i];
    struct link *link = &vip->route_links[i];
    if (!require_link(vip, route->text, link->index, link)) return false;
    if (held_route(vip, route) == NULL) return report(route->text, "the route was removed");
  }
  return true;
}

/* False: the service has failed meanwhile. An announcement that fails is only reported. */
static bool repeat_announcement(struct vip *vip) {
  struct targets targets = targets_of(vip, false);
  struct neighbour_sockets sockets;
  bool serves = true;
  if (open_neighbour_sockets(targets, &sockets)) {
    serves = still_serves(vip, true); /* again: a late announcement would misdirect clients */
    if (serves) announce(sockets, targets, "repeat the announcement");
  } else {
    report_errno(targets.items[0].name, "repeat the announcement");
  }
  close_neighbour_sockets(sockets);
  free(targets.items);
  return serves;
}

/* Returns when an address, a route or a link has gone. */
static void keep_watching(struct vip *vip, int changes) {
  uint64_t interval = FIRST_REPEAT_MS * MILLI, due = read_clock(CLOCK_MONOTONIC) + interval;
  for (bool changed = false; still_serves(vip, changed);) {
    uint64_t time = read_clock(CLOCK_MONOTONIC);
    if (time < due) {
      uint64_t millis = (due - time) / MILLI + 1;
      changed = await_change(changes, ROUTE_PROTOCOL, millis < LINK_POLL_MS ? (int) millis : LINK_POLL_MS);
      continue;
    }
    if (interval < LAST_REPEAT_MS * MILLI) interval *= 2;
    due = time + interval;
    if (!repeat_announcement(vip)) return;
  }
}

static int watch(struct vip *vip) {
  /* Before the first look, so that no change is missed. */
  int changes = subscribe_to_changes(vip->config->route_count > 0);
  if (changes < 0) {
    report_errno(vip->config->addresses[0].text, "watch the addresses");
    return FAILED;
  }
  if (read_node(vip, false) && remember_links(vip)) keep_watching(vip, changes);
  close(changes);
  return FAILED;
}

static int run_verb(const char *verb, const struct vip_config *config) {
  static const struct { const char *name; int (*run)(struct vip *); } verbs[] = {
      {"promote", promote}, {"status", status}, {"monitor", monitor}, {"watch", watch}, {"check", check},
      {"probe", probe_early}, {"review", review}, {"successor", check_successor},
  };
  for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++) {
    if (strcmp(verb, verbs[i].name) != 0) continue;
    struct vip vip = new_vip(config);
    int code = verbs[i].run(&vip);
    free_vip(&vip);
    return code;
  }
  report(config->addresses[0].text,
      "unknown action '%s': expected promote, demote, stop, status, monitor, watch, check, review, successor "
      "or probe", verb);
  return USAGE;
}

int run_vip(const char *verb, int count, char **arguments) {
  struct vip_config config;
  bool removes = strcmp(verb, "demote") == 0 || strcmp(verb, "stop") == 0;
  bool valid = parse_vip_arguments(count, arguments, removes, &config);
  int code = removes ? run_removal(&config, valid) : valid ? run_verb(verb, &config) : USAGE;
  if (removes) forget_links(&config); /* not for leftovers: a suspended master needs the record to resume */
  free_vip_config(&config);
  return code;
}

int remove_vip_leftovers(int count, char **names) {
  struct vip_config config;
  bool valid = parse_vip_leftovers(count, names, &config);
  int code = run_removal(&config, valid);
  free_vip_config(&config);
  return code;
}
