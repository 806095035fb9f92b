/*
 * Where a master has had its addresses and routes in this epoch: a file in the run folder.
 *
 * A network manager that configures an interface anew removes the node's own addresses too, for a moment.
 * Nothing in the kernel then says on which link a virtual IP was, and so whether that link is still up.
 * Without the record, the service is treated as one that was never promoted.
 */
#ifndef KOI_NET_VIP_RECORD_H
#define KOI_NET_VIP_RECORD_H

#include "vip_placement.h"

enum recorded_links {
  LINKS_LOST,         /* one is gone, or there is no record */
  LINKS_DOWN,
  LINKS_UNCONFIGURED, /* all are up, but the node lacks the own address that it had beside a virtual IP */
  LINKS_READY,
};

/* Takes the links from `placements` and `route_links`. */
void record_links(const struct vip *vip);

/* Needs read_node. */
enum recorded_links check_recorded_links(const struct vip *vip);

void forget_links(const struct vip_config *config);

#endif
