#define _GNU_SOURCE
#include "address.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"
#include "netlink.h"

/* Marks a virtual IP: "koi" in ASCII. Unlike a label it works for IPv6, and unlike IFA_PROTO before Linux
   5.18. The mark lives and dies with the address, so no file can be out of step with it. */
enum { VIP_METRIC = 0x6b6f69 };
enum { DUMP_TRIES = 100, ROUTE_WAIT_MS = 200 };
/* How long to wait for the lock. A removal must be done within K, which is 60 ms with profile instant. */
enum { ADD_WAIT_MS = 100, REMOVE_WAIT_MS = 10 };

static void sleep_a_millisecond(void) { nanosleep(&(struct timespec){0, MILLI}, NULL); }

struct dump { struct addresses *list; int family; size_t capacity; };

static void receive_address(const struct nlmsghdr *reply, void *to) {
  struct dump *dump = to;
  const struct ifaddrmsg *info = NLMSG_DATA(reply);
  int family = info->ifa_family;
  /* A kernel without the wanted family dumps all others. */
  if (dump->family == AF_UNSPEC ? family != AF_INET && family != AF_INET6 : family != dump->family) return;
  struct attribute all = attributes_of(reply, sizeof *info);
  struct address address = {.peer.family = family, .prefix = info->ifa_prefixlen,
      .link = (int) info->ifa_index, .secondary = (info->ifa_flags & IFA_F_SECONDARY) != 0};
  read_attribute(find_attribute(all, IFA_ADDRESS), 0, address.peer.bytes, ip_size(&address.peer));
  address.ip = address.peer; /* IPv6 has IFA_LOCAL only with a peer */
  read_attribute(find_attribute(all, IFA_LOCAL), 0, address.ip.bytes, ip_size(&address.ip));
  struct attribute label = find_attribute(all, IFA_LABEL);
  if (label.size <= sizeof address.label) read_attribute(label, 0, address.label, label.size);
  uint32_t metric = 0;
  read_attribute(find_attribute(all, IFA_RT_PRIORITY), 0, &metric, sizeof metric);
  address.is_vip = metric == VIP_METRIC;
  struct addresses *list = dump->list;
  if (list->count == dump->capacity) {
    dump->capacity = 2 * dump->capacity + 16;
    struct address *larger = realloc(list->items, dump->capacity * sizeof address);
    if (larger == NULL) die("list the addresses");
    list->items = larger;
  }
  list->items[list->count++] = address;
}

bool list_addresses(int family, struct addresses *list) {
  struct request request;
  struct ifaddrmsg all = {.ifa_family = (__u8) family};
  start_request(&request, RTM_GETADDR, NLM_F_DUMP, &all, sizeof all);
  for (int i = 0; i < DUMP_TRIES; i++) {
    list->count = 0;
    if (send_request(&request, receive_address, &(struct dump){list, family, 0})) return true;
    if (errno != EAGAIN) break;
  }
  return false;
}

const struct address *find_address(const struct addresses *list, const struct ip *ip, bool is_vip) {
  for (size_t i = 0; i < list->count; i++) {
    if (list->items[i].is_vip == is_vip && same_ip(&list->items[i].ip, ip)) return &list->items[i];
  }
  return NULL;
}

/* Orders koi's changes of addresses in this network namespace: one of them can make another address primary,
   and a guard of 0.4.0 resets promote_secondaries. Returns -1 if the lock is not free within that time. */
static int lock_addresses(uint64_t millis) {
  int file = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
  if (file < 0) return -1;
  for (uint64_t end = read_clock(CLOCK_MONOTONIC) + millis * MILLI;;) {
    if (flock(file, LOCK_EX | LOCK_NB) == 0) return file;
    if (errno != EWOULDBLOCK || read_clock(CLOCK_MONOTONIC) >= end) break;
    sleep_a_millisecond();
  }
  close(file);
  return -1;
}

static void unlock_addresses(int lock) {
  int error = errno;
  if (lock >= 0) close(lock);
  errno = error;
}

static void start_change(struct request *request, int type, int flags, const struct address *address) {
  struct ifaddrmsg info = {.ifa_family = (__u8) address->ip.family, .ifa_prefixlen = (__u8) address->prefix,
      .ifa_index = (__u32) address->link};
  start_request(request, type, flags, &info, sizeof info);
  add_attribute(request, IFA_LOCAL, address->ip.bytes, ip_size(&address->ip));
  add_attribute(request, IFA_ADDRESS, address->peer.bytes, ip_size(&address->ip));
}

static void receive_route(const struct nlmsghdr *reply, void *local) {
  *(bool *) local = ((const struct rtmsg *) NLMSG_DATA(reply))->rtm_type == RTN_LOCAL;
}

/* The kernel adds the local route of an IPv6 address from a work queue, and drops its packets until then. */
void await_usable(const struct ip *ip, int link) {
  if (ip->family != AF_INET6) return;
  struct request request;
  struct rtmsg route = {.rtm_family = AF_INET6, .rtm_dst_len = 128};
  start_request(&request, RTM_GETROUTE, 0, &route, sizeof route);
  add_attribute(&request, RTA_DST, ip->bytes, ip_size(ip));
  add_attribute(&request, RTA_OIF, &link, sizeof link);
  for (int i = 0; i < ROUTE_WAIT_MS; i++) {
    bool local = false;
    if (send_request(&request, receive_route, &local) && local) return;
    sleep_a_millisecond();
  }
}

bool add_vip(const struct ip *ip, int prefix, int link, const char *label, bool with_route) {
  struct request request;
  struct address address = {.ip = *ip, .peer = *ip, .prefix = prefix, .link = link};
  start_change(&request, RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, &address);
  uint32_t flags = with_route ? 0 : IFA_F_NOPREFIXROUTE;
  if (ip->family == AF_INET6) {
    flags |= IFA_F_NODAD; /* the caller has probed; the kernel's probe would take a second */
    struct ifa_cacheinfo deprecated = {.ifa_prefered = 0, .ifa_valid = UINT32_MAX}; /* not a source address */
    add_attribute(&request, IFA_CACHEINFO, &deprecated, sizeof deprecated);
  }
  if (label != NULL) add_attribute(&request, IFA_LABEL, label, strlen(label) + 1);
  add_attribute(&request, IFA_FLAGS, &flags, sizeof flags);
  add_attribute(&request, IFA_RT_PRIORITY, &(uint32_t){VIP_METRIC}, sizeof(uint32_t));
  int lock = lock_addresses(ADD_WAIT_MS);
  bool added = send_request(&request, NULL, NULL);
  unlock_addresses(lock);
  return added;
}

static bool has_secondaries(const struct addresses *list, const struct address *primary) {
  if (primary->ip.family != AF_INET || primary->secondary) return false;
  for (size_t i = 0; i < list->count; i++) {
    const struct address *other = &list->items[i];
    if (other->secondary && other->link == primary->link && other->prefix == primary->prefix
        && same_subnet(&other->peer, &primary->peer, primary->prefix)) {
      return true;
    }
  }
  return false;
}

struct removal {
  const struct ip *ips;
  size_t count;
  bool only_vip, locked;
  size_t failed; /* the index of an address that could not be deleted, and why */
  int error;
  int misses; /* how often an address or its interface went between list and deletion */
};

/* The setting stays on: no process can know that no other removal relies on it, since any may be stalled. */
static bool keep_secondaries(int index) {
  struct link link;
  return read_link(index, &link) && (link.promotes_secondaries || set_promote_secondaries(index, true));
}

/* A primary address may have got a secondary one since the list. A secondary one becomes primary only
   where the setting is on already. */
static bool delete_alone(const struct addresses *list, const struct address *address) {
  bool needed = has_secondaries(list, address);
  bool possible = address->ip.family == AF_INET && !address->secondary && address->prefix < 32;
  if ((needed || possible) && !keep_secondaries(address->link) && needed) return false;
  struct request request;
  start_change(&request, RTM_DELADDR, 0, address);
  return send_request(&request, NULL, NULL);
}

/*
 * Deletes the listed addresses that have secondary ones, or those that have none. Returns whether the list is
 * outdated now. Deleting a primary address makes another one primary, and without the lock so can another
 * process: in both cases the list is good for one deletion only.
 */
static bool delete_listed(const struct addresses *list, struct removal *removal, bool with_secondaries) {
  bool outdated = false;
  for (size_t i = 0; i < removal->count; i++) {
    const struct address *address = find_address(list, &removal->ips[i], true);
    if (address == NULL && !removal->only_vip) address = find_address(list, &removal->ips[i], false);
    if (address == NULL || has_secondaries(list, address) != with_secondaries) continue;
    if (!delete_alone(list, address)) {
      bool missed = errno == EADDRNOTAVAIL || errno == ENODEV || errno == ENXIO;
      if (!missed || ++removal->misses > DUMP_TRIES + (int) removal->count) {
        removal->failed = i;
        removal->error = errno;
        continue;
      }
    }
    outdated = true;
    if (address->ip.family == AF_INET && (with_secondaries || !removal->locked)) break;
  }
  return outdated;
}

static bool delete_all(struct addresses *list, int family, struct removal *removal) {
  while (list_addresses(family, list)) {
    removal->error = 0;
    if (delete_listed(list, removal, false) || delete_listed(list, removal, true)) continue;
    errno = removal->error;
    return removal->error == 0;
  }
  return false;
}

bool remove_addresses(const struct ip *ips, size_t count, bool only_vip, size_t *failed) {
  if (count == 0) return true;
  int family = ips[0].family;
  for (size_t i = 1; i < count; i++) family = common_family(family, &ips[i]);
  struct addresses list = {0};
  int lock = family != AF_INET6 ? lock_addresses(REMOVE_WAIT_MS) : -1;
  struct removal removal = {.ips = ips, .count = count, .only_vip = only_vip, .locked = lock >= 0};
  bool gone = delete_all(&list, family, &removal);
  int error = errno;
  free(list.items);
  unlock_addresses(lock);
  *failed = removal.failed;
  errno = error;
  return gone;
}
