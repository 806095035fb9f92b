#define _GNU_SOURCE
#include "vip.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"
#include "address.h"
#include "neighbour.h"
#include "netlink.h"

enum { DONE = 0, FAILED = 1, USAGE = 2, MASTER = 90, STANDBY = 91, NOT_READY = 93 };

enum {
  PROBE_MS = 21, /* clients wait meanwhile; a host on the same link answers within a millisecond or two */
  LONGEST_PROBE_MS = 1000,
  FIRST_REPEAT_MS = 125, /* of the announcement; the interval doubles */
  LAST_REPEAT_MS = 32 * 1000,
  LINK_POLL_MS = 250, /* the kernel may hold back the news of a lost carrier for a second */
};

struct vip {
  const char *text;      /* the address as it was given */
  const char *interface; /* NULL: that of the subnet */
  struct ip ip;
  int prefix;            /* 0: that of the subnet */
  struct addresses node; /* all addresses of this family on the node */
};

struct placement {
  struct link link;
  int prefix;
  bool with_route;
};

/* Prints why something failed, and returns false. */
__attribute__((format(printf, 2, 3))) static bool report(const struct vip *vip, const char *format, ...) {
  va_list values;
  va_start(values, format);
  fprintf(stderr, "%s: ", vip->text);
  vfprintf(stderr, format, values);
  fputc('\n', stderr);
  va_end(values);
  return false;
}

static bool report_errno(const struct vip *vip, const char *action) {
  if (errno != EPERM) return report(vip, "cannot %s: %s", action, strerror(errno));
  return report(vip, "cannot %s: this needs root, or CAP_NET_ADMIN and CAP_NET_RAW", action);
}

static bool read_addresses(struct vip *vip) {
  return list_addresses(vip->ip.family, &vip->node) || report_errno(vip, "list the node's addresses");
}

static const struct address *held(const struct vip *vip) { return find_address(&vip->node, &vip->ip, true); }

static bool load_link(const struct vip *vip, int index, struct link *link) {
  if (read_link(index, link)) return true;
  return errno == ENODEV ? report(vip, "its interface was removed") : report_errno(vip, "read its interface");
}

static bool require_up(const struct vip *vip, const struct link *link) {
  return link->up || report(vip, "the link of %s is down", link->name);
}

static bool require_not_own(const struct vip *vip) {
  const struct address *own = find_address(&vip->node, &vip->ip, false);
  struct link link;
  if (own == NULL) return true;
  return load_link(vip, own->link, &link) && report(vip, "this is the node's own address on %s: koi did not "
      "add it. Choose an unused address, or remove this one with `ip address del`", link.name);
}

/* The node's own address with the longest prefix that holds the virtual IP, on one link or (0) on any.
   `rival` is another interface with the same subnet, or 0. */
static const struct address *find_subnet(const struct vip *vip, int link, int *rival) {
  const struct address *best = NULL;
  *rival = 0;
  for (size_t i = 0; i < vip->node.count; i++) {
    const struct address *own = &vip->node.items[i];
    if (own->is_vip || (link != 0 && own->link != link)) continue;
    if (own->prefix == 0 || !same_subnet(&own->peer, &vip->ip, own->prefix)) continue;
    if (best == NULL || own->prefix > best->prefix) {
      best = own;
      *rival = 0;
    } else if (own->prefix == best->prefix && own->link != best->link) {
      *rival = own->link;
    }
  }
  return best;
}

static bool find_named_link(const struct vip *vip, struct link *link) {
  if (find_link(vip->interface, link)) return true;
  if (errno != ENODEV) return report_errno(vip, "read its interface");
  return report(vip, "there is no interface '%s'; `ip link` lists them", vip->interface);
}

/* Where the address belongs on this node. */
static bool place(const struct vip *vip, struct placement *at) {
  *at = (struct placement){0};
  if (!require_not_own(vip) || (vip->interface != NULL && !find_named_link(vip, &at->link))) return false;
  int rival;
  const struct address *subnet = find_subnet(vip, at->link.index, &rival);
  if (vip->interface == NULL) {
    if (subnet == NULL) {
      return report(vip, "no interface is in its subnet. Check the address and the link, or give a prefix "
          "length and an interface");
    }
    struct link other;
    if (!load_link(vip, subnet->link, &at->link)) return false;
    if (rival != 0) {
      return load_link(vip, rival, &other)
          && report(vip, "both %s and %s are in its subnet; name the interface", at->link.name, other.name);
    }
  }
  if (subnet == NULL && vip->prefix == 0) {
    /* A link that is switched off has lost its IPv6 addresses. */
    return require_up(vip, &at->link)
        && report(vip, "%s is not in its subnet. Check the address, or give a prefix length", at->link.name);
  }
  at->prefix = vip->prefix != 0 ? vip->prefix : subnet->prefix;
  at->with_route = subnet == NULL || at->prefix < subnet->prefix;
  if (is_reserved_in_subnet(&vip->ip, at->prefix)) {
    return report(vip, "this is the network or broadcast address of its /%d subnet", at->prefix);
  }
  return true;
}

static bool require_unused(const struct vip *vip, int file, const struct link *link) {
  const char *setting = getenv("KOI_VIP_PROBE_MS");
  char *end = "";
  long millis = setting == NULL ? PROBE_MS : strtol(setting, &end, 10);
  if (*end != 0 || millis < 1 || millis > LONGEST_PROBE_MS) {
    return report(vip, "KOI_VIP_PROBE_MS is '%s': expected 1 to %d", setting, LONGEST_PROBE_MS);
  }
  unsigned char m[MAC_SIZE] = {0};
  enum probe result = probe_address(file, link, &vip->ip, (uint64_t) millis * MILLI, m);
  if (result == PROBE_FAILED) return report_errno(vip, "probe for duplicates");
  return result == PROBE_FREE || report(vip, "already in use on %s by the host with MAC address "
      "%02x:%02x:%02x:%02x:%02x:%02x", link->name, m[0], m[1], m[2], m[3], m[4], m[5]);
}

static bool remove_vip(const struct vip *vip) {
  return remove_address(&vip->ip, true) || report_errno(vip, "remove the address");
}

/* `file` is -1 on a link without neighbours. */
static bool take(const struct vip *vip, const struct placement *at, int file) {
  const struct address *present = held(vip);
  if (present != NULL && present->link == at->link.index && present->prefix == at->prefix) return true;
  if (present != NULL && !remove_vip(vip)) return false;
  if (file >= 0 && !require_unused(vip, file, &at->link)) return false;
  if (add_vip(&vip->ip, at->prefix, at->link.index, at->with_route)) return true;
  if (errno == EACCES && vip->ip.family == AF_INET6) return report(vip, "IPv6 is off on %s", at->link.name);
  return report_errno(vip, "add the address");
}

static int promote(struct vip *vip) {
  struct placement at;
  if (!read_addresses(vip) || !place(vip, &at) || !require_up(vip, &at.link)) return FAILED;
  if (!at.link.has_neighbours) return take(vip, &at, -1) ? DONE : FAILED;
  int file = open_neighbour_socket(&at.link, &vip->ip);
  bool done = (file >= 0 || report_errno(vip, "probe for duplicates")) && take(vip, &at, file)
      && (announce_address(file, &at.link, &vip->ip) || report_errno(vip, "announce the address"));
  if (file >= 0) close(file);
  return done ? DONE : FAILED;
}

static int demote(struct vip *vip) { return remove_vip(vip) ? DONE : FAILED; }

static int check(struct vip *vip) {
  struct placement at;
  return read_addresses(vip) && place(vip, &at) ? DONE : FAILED;
}

static int status(struct vip *vip) {
  struct placement at;
  if (!read_addresses(vip)) return FAILED;
  const struct address *present = held(vip);
  if (present == NULL) return place(vip, &at) && require_up(vip, &at.link) ? STANDBY : NOT_READY;
  return load_link(vip, present->link, &at.link) && require_up(vip, &at.link) ? MASTER : FAILED;
}

/* The link is the first suspect: switching it off or deleting it also removes addresses. */
static bool still_serves(struct vip *vip, struct link *link, bool addresses_changed) {
  if (addresses_changed && !read_addresses(vip)) return false;
  if (!load_link(vip, link->index, link) || !require_up(vip, link)) return false;
  return held(vip) != NULL || report(vip, "the address was removed from %s", link->name);
}

/* True: a link or an address changed. What changed is not read, so an overflow (ENOBUFS) loses nothing. */
static bool await_change(int changes, int millis) {
  if (poll(&(struct pollfd){changes, POLLIN, 0}, 1, millis) == 0) return false;
  char ignored;
  while (recv(changes, &ignored, 1, 0) >= 0) continue;
  return true;
}

/* Returns when the address or its link has gone. */
static void keep_watching(struct vip *vip, struct link *link, int changes) {
  uint64_t interval = FIRST_REPEAT_MS * MILLI, due = read_clock(CLOCK_MONOTONIC) + interval;
  for (bool changed = false; still_serves(vip, link, changed);) {
    uint64_t time = read_clock(CLOCK_MONOTONIC);
    if (time < due) {
      uint64_t millis = (due - time) / MILLI + 1;
      changed = await_change(changes, millis < LINK_POLL_MS ? (int) millis : LINK_POLL_MS);
      continue;
    }
    if (interval < LAST_REPEAT_MS * MILLI) interval *= 2;
    due = time + interval;
    if (!link->has_neighbours) continue;
    int file = open_neighbour_socket(link, &vip->ip);
    if (file < 0) {
      report_errno(vip, "repeat the announcement"); /* the address still serves */
      continue;
    }
    bool serves = still_serves(vip, link, true); /* again: a late announcement would misdirect clients */
    if (serves && !announce_address(file, link, &vip->ip)) report_errno(vip, "repeat the announcement");
    close(file);
    if (!serves) return;
  }
}

static int watch(struct vip *vip) {
  int changes = subscribe_to_changes(); /* before the first look, so that no change is missed */
  if (changes < 0) {
    report_errno(vip, "watch the addresses");
    return FAILED;
  }
  if (read_addresses(vip)) {
    const struct address *present = held(vip);
    if (present != NULL) keep_watching(vip, &(struct link){.index = present->link}, changes);
    else report(vip, "the address is not on this node");
  }
  close(changes);
  return FAILED;
}

int run_vip(const char *verb, const char *address, const char *interface) {
  static const struct { const char *name; int (*run)(struct vip *); } verbs[] = {
      {"promote", promote}, {"demote", demote}, {"stop", demote},
      {"status", status},   {"watch", watch},   {"check", check},
  };
  struct vip vip = {.text = address, .interface = interface};
  const char *trouble = parse_virtual_ip(address, &vip.ip, &vip.prefix);
  if (trouble != NULL) {
    report(&vip, "cannot be a virtual IP: %s", trouble);
    return USAGE;
  }
  for (size_t i = 0; i < sizeof verbs / sizeof *verbs; i++) {
    if (strcmp(verb, verbs[i].name) != 0) continue;
    int code = verbs[i].run(&vip);
    free(vip.node.items);
    return code;
  }
  report(&vip, "unknown action '%s': expected promote, demote, stop, status, watch or check", verb);
  return USAGE;
}
