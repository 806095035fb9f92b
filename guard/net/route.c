#define _GNU_SOURCE
#include "route.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "../common/base.h"
#include "netlink.h"

enum { DUMP_TRIES = 100 };
/* A status runs often and at real-time priority, so it must not read a full BGP table. */
enum { MOST_LISTED = 10000 };

struct dump { struct routes *list; int family; bool only_koi; size_t capacity; };

static void read_ip(struct attribute all, int type, int family, struct ip *to) {
  struct ip ip = {.family = family};
  if (read_attribute(find_attribute(all, type), 0, ip.bytes, ip_size(&ip))) *to = ip;
}

static void receive_route(const struct nlmsghdr *reply, void *to) {
  struct dump *dump = to;
  const struct rtmsg *info = NLMSG_DATA(reply);
  if (info->rtm_family != dump->family) return; /* a kernel without this family dumps all others */
  if ((info->rtm_flags & RTM_F_CLONED) != 0 || info->rtm_tos != 0 || info->rtm_src_len != 0) return;
  struct route route = {.network.family = dump->family, .prefix = info->rtm_dst_len, .table = info->rtm_table,
      .is_koi = info->rtm_protocol == ROUTE_PROTOCOL};
  if (dump->only_koi && !route.is_koi) return;
  struct attribute all = attributes_of(reply, sizeof *info);
  read_ip(all, RTA_DST, dump->family, &route.network);
  read_ip(all, RTA_GATEWAY, dump->family, &route.gateway);
  read_ip(all, RTA_PREFSRC, dump->family, &route.source);
  read_attribute(find_attribute(all, RTA_OIF), 0, &route.link, sizeof route.link);
  read_attribute(find_attribute(all, RTA_PRIORITY), 0, &route.metric, sizeof route.metric);
  read_attribute(find_attribute(all, RTA_TABLE), 0, &route.table, sizeof route.table);
  route.on_link = info->rtm_type == RTN_UNICAST && route.link != 0 && route.gateway.family == 0
      && find_attribute(all, RTA_VIA).value == NULL;
  struct routes *list = dump->list;
  if (list->count >= dump->capacity) {
    dump->capacity = 2 * list->count + 16;
    struct route *larger = realloc(list->items, dump->capacity * sizeof route);
    if (larger == NULL) die("list the routes");
    list->items = larger;
  }
  list->items[list->count++] = route;
}

static bool append_routes(int family, bool only_koi, struct routes *list) {
  struct request request;
  struct rtmsg filter = {.rtm_family = (__u8) family, .rtm_protocol = only_koi ? ROUTE_PROTOCOL : 0};
  start_request(&request, RTM_GETROUTE, NLM_F_DUMP, &filter, sizeof filter);
  request.filters = true;
  request.most_replies = only_koi ? 0 : MOST_LISTED;
  size_t before = list->count;
  for (int i = 0; i < DUMP_TRIES; i++) {
    if (send_request(&request, receive_route, &(struct dump){list, family, only_koi, 0})) return true;
    list->count = before;
    if (errno != EAGAIN) break;
  }
  if (errno != E2BIG || only_koi) return false;
  list->partial = true;
  return append_routes(family, true, list);
}

bool list_routes(int family, bool only_koi, struct routes *list) {
  list->count = 0;
  list->partial = only_koi;
  return (family == AF_INET6 || append_routes(AF_INET, only_koi, list))
      && (family == AF_INET || append_routes(AF_INET6, only_koi, list));
}

static bool has_same_key(const struct route *a, const struct route *b) {
  return a->prefix == b->prefix && a->metric == b->metric && a->table == b->table
      && same_ip(&a->network, &b->network);
}

const struct route *find_route(const struct routes *list, const struct route *like, bool is_koi) {
  for (size_t i = 0; i < list->count; i++) {
    if (list->items[i].is_koi == is_koi && has_same_key(&list->items[i], like)) return &list->items[i];
  }
  return NULL;
}

/* IPv6 lists koi's route and one that somebody appended to it as one route, without link and gateway. */
const struct route *find_removable_route(const struct routes *list, const struct route *wanted) {
  const struct route *found = find_route(list, wanted, true);
  if (found == NULL) return NULL;
  bool joined = found->link == 0 && wanted->gateway.family != 0;
  return joined || same_ip(&found->gateway, &wanted->gateway) ? found : NULL;
}

static void start_change(struct request *request, int type, int flags, int scope, const struct route *route) {
  struct rtmsg info = {.rtm_family = (__u8) route->network.family, .rtm_dst_len = (__u8) route->prefix,
      .rtm_protocol = ROUTE_PROTOCOL, .rtm_scope = (__u8) scope, .rtm_type = RTN_UNICAST};
  size_t size = ip_size(&route->network);
  start_request(request, type, flags, &info, sizeof info);
  add_attribute(request, RTA_DST, route->network.bytes, size);
  add_attribute(request, RTA_TABLE, &route->table, sizeof route->table);
  add_attribute(request, RTA_PRIORITY, &route->metric, sizeof route->metric);
  if (route->gateway.family != 0) add_attribute(request, RTA_GATEWAY, route->gateway.bytes, size);
  if (route->link != 0) add_attribute(request, RTA_OIF, &route->link, sizeof route->link);
}

bool add_route(const struct route *route) {
  struct request request;
  bool on_link = route->network.family == AF_INET && route->gateway.family == 0;
  start_change(&request, RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL, on_link ? RT_SCOPE_LINK : RT_SCOPE_UNIVERSE,
      route);
  const struct ip *source = &route->source;
  if (source->family != 0) add_attribute(&request, RTA_PREFSRC, source->bytes, ip_size(source));
  return send_request(&request, NULL, NULL);
}

/* The kernel deletes only a route of the protocol that is named. Without the gateway, IPv6 would delete all
   routes that were appended to it. */
static bool delete_route(const struct route *wanted, int link) {
  struct request request;
  struct route route = *wanted;
  route.link = link;
  start_change(&request, RTM_DELROUTE, 0, RT_SCOPE_NOWHERE, &route);
  return send_request(&request, NULL, NULL);
}

/* It lists first, because in a deletion the metric 0 stands for any metric. */
static bool delete_all(struct routes *list, const struct route *wanted, size_t count, size_t *failed) {
  int family = wanted[0].network.family;
  for (size_t i = 1; i < count; i++) family = common_family(family, &wanted[i].network);
  for (int pass = 0; pass < DUMP_TRIES; pass++) {
    if (!list_routes(family, true, list)) return false;
    bool deleted = false;
    int error = 0;
    for (size_t i = 0; i < count; i++) {
      const struct route *found = find_removable_route(list, &wanted[i]);
      if (found == NULL) continue;
      if (delete_route(&wanted[i], found->link)) deleted = true;
      else if (errno != ESRCH && errno != ENODEV) error = errno, *failed = i;
    }
    errno = error;
    if (!deleted) return error == 0;
  }
  errno = EBUSY; /* something keeps adding them */
  return false;
}

bool remove_routes(const struct route *wanted, size_t count, size_t *failed) {
  struct routes list = {0};
  *failed = 0;
  bool gone = count == 0 || delete_all(&list, wanted, count, failed);
  int error = errno;
  free(list.items);
  errno = error;
  return gone;
}
