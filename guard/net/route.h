/*
 * The routes of this node. Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_ROUTE_H
#define KOI_NET_ROUTE_H

#include <stdint.h>

#include "ip.h"

/* Marks koi's routes: "k" in ASCII, which `ip route` shows as `proto 107`. */
enum { ROUTE_PROTOCOL = 107 };

struct route {
  struct ip network;
  struct ip gateway, source; /* family 0: none */
  int prefix, link;          /* link 0: the kernel chooses, or it has several */
  uint32_t metric, table;
  bool is_koi;  /* of a listed route: add_route put it there */
  bool on_link; /* the same: its destination is reached without a gateway */
};

struct routes {
  struct route *items;
  size_t count;
  bool partial; /* other programs' routes are missing */
};

/*
 * Replaces the content of the list, which starts as {0}. The caller frees `items`, also after a failure.
 * `family` may be AF_UNSPEC. With very many routes, as on a BGP router, only koi's are listed.
 */
bool list_routes(int family, bool only_koi, struct routes *list);

/* The route with the same destination, metric and table, which the kernel would not add a second time. */
const struct route *find_route(const struct routes *list, const struct route *like, bool is_koi);

/* What remove_routes would remove for `wanted`. */
const struct route *find_removable_route(const struct routes *list, const struct route *wanted);

/* Never replaces a route: EEXIST. */
bool add_route(const struct route *route);

/* Only koi's routes, whatever their interface and source. It goes on after a failure. */
bool remove_routes(const struct route *wanted, size_t count, size_t *failed);

#endif
