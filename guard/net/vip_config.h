/*
 * The addresses and routes of a service of type vip, as koi-guard's arguments give them (README).
 */
#ifndef KOI_NET_VIP_CONFIG_H
#define KOI_NET_VIP_CONFIG_H

#include "route.h"

struct vip_address {
  const char *text;      /* ADDRESS[/PREFIX] as it was given */
  const char *interface; /* NULL: that of the subnet */
  const char *label;     /* NULL: none */
  struct ip ip;
  int prefix; /* 0: that of the subnet */
};

struct vip_route {
  const char *text;      /* the whole argument */
  const char *interface; /* NULL: that which reaches the gateway, or else that of the first address */
  struct route route;    /* without its link */
};

struct vip_config {
  struct vip_address *addresses;
  struct vip_route *routes;
  size_t address_count, route_count;
  int family;  /* of all addresses and routes, or AF_UNSPEC */
  char *words; /* the texts point into it */
  bool for_removal; /* any address is valid, and after a failure it holds all valid arguments */
};

/* Both report what is wrong. The caller frees the configuration, also after a failure. */
bool parse_vip_arguments(int count, char **arguments, bool for_removal, struct vip_config *config);
bool parse_vip_leftovers(int count, char **names, struct vip_config *config);

/* Whether it is `vip:ADDRESS[/PREFIX]` or `route:ROUTE`. */
bool is_vip_leftover(const char *name);

void free_vip_config(struct vip_config *config);

#endif
