/*
 * The addresses of this node's interfaces. Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_ADDRESS_H
#define KOI_NET_ADDRESS_H

#include "ip.h"

struct address {
  struct ip ip;
  struct ip peer; /* the same as `ip`, except on a point-to-point link; the prefix belongs to it */
  int prefix, link;
  bool secondary; /* IPv4: it goes with the primary address of its subnet, unless that is promoted */
  bool is_vip;    /* add_vip put it there; any other address is the node's own */
};

struct addresses { struct address *items; size_t count; };

/* Replaces the content of the list, which starts as {0}. The caller frees `items`, also after a failure. */
bool list_addresses(int family, struct addresses *list);

const struct address *find_address(const struct addresses *list, const struct ip *ip, bool is_vip);

/* On return the address is usable. `with_route`: no address of the node routes its subnet yet. */
bool add_vip(const struct ip *ip, int prefix, int link, bool with_route);

/* From every interface, whatever its prefix, and without the other addresses of its subnet. */
bool remove_address(const struct ip *ip, bool only_vip);

#endif
