/*
 * The addresses of this node's interfaces. Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_ADDRESS_H
#define KOI_NET_ADDRESS_H

#include "ip.h"
#include "link.h"

struct address {
  struct ip ip;
  struct ip peer; /* the same as `ip`, except on a point-to-point link; the prefix belongs to it */
  int prefix, link;
  char label[LINK_NAME_SIZE]; /* IPv4 only */
  bool secondary; /* IPv4: it goes with the primary address of its subnet, unless that is promoted */
  bool is_vip;    /* add_vip put it there; any other address is the node's own */
};

struct addresses { struct address *items; size_t count; };

/* Replaces the content of the list, which starts as {0}. The caller frees `items`, also after a failure.
   `family` may be AF_UNSPEC. */
bool list_addresses(int family, struct addresses *list);

const struct address *find_address(const struct addresses *list, const struct ip *ip, bool is_vip);

/* `label` may be NULL. `with_route`: the kernel routes its subnet while it is a primary address. */
bool add_vip(const struct ip *ip, int prefix, int link, const char *label, bool with_route);

/* Waits until an address that was just added receives packets, and can be the source of a route. */
void await_usable(const struct ip *ip, int link);

/* From every interface, whatever their prefixes, and without the other addresses of their subnets. It goes on
   after a failure, and then sets `failed` to the index of one that is left. */
bool remove_addresses(const struct ip *ips, size_t count, bool only_vip, size_t *failed);

#endif
