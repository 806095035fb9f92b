/*
 * The policy routing rules of this node, which `ip rule` lists.
 */
#ifndef KOI_NET_RULE_H
#define KOI_NET_RULE_H

#include <stdint.h>

#include "ip.h"

/*
 * Whether a rule may lead to `table` when the kernel looks up the gateway of a new route. `interface` is the
 * route's, or NULL. In doubt it is true, and the kernel decides when the route is added.
 *
 * RTM_GETROUTE cannot tell: it does not know the routes that a promotion will add first, and it stops at a
 * default route that the lookup of an IPv4 gateway skips.
 */
bool may_reach_table(uint32_t table, const struct ip *gateway, const char *interface);

#endif
