#define _GNU_SOURCE
#include "vip_placement.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "../common/base.h"
#include "report.h"
#include "rule.h"

struct vip new_vip(const struct vip_config *config) {
  return (struct vip){.config = config,
      .placements = new_array(config->address_count, sizeof(struct placement)),
      .route_links = new_array(config->route_count, sizeof(struct link))};
}

void free_vip(struct vip *vip) {
  free(vip->node.items);
  free(vip->table.items);
  free(vip->placements);
  free(vip->route_links);
}

bool read_node(struct vip *vip, bool foreign_routes) {
  const struct vip_config *config = vip->config;
  vip->last_link = (struct link){0};
  if (!list_addresses(config->family, &vip->node)) {
    return report_errno(config->addresses[0].text, "list the node's addresses");
  }
  return config->route_count == 0 || list_routes(config->family, !foreign_routes, &vip->table)
      || report_errno(config->routes[0].text, "list the node's routes");
}

/* By its name, or (NULL) by its index. False: see errno. */
static bool get_link(struct vip *vip, const char *name, int index, struct link *link) {
  struct link *last = &vip->last_link;
  bool known = last->index != 0 && (name == NULL ? last->index == index : strcmp(last->name, name) == 0);
  if (!known && !(name == NULL ? read_link(index, last) : find_link(name, last))) return false;
  *link = *last;
  return true;
}

static bool load_link(struct vip *vip, const char *subject, int index, struct link *link) {
  if (get_link(vip, NULL, index, link)) return true;
  if (errno == ENODEV) return report(subject, "its interface was removed");
  return report_errno(subject, "read its interface");
}

static bool load_named_link(struct vip *vip, const char *subject, const char *name, struct link *link) {
  if (get_link(vip, name, 0, link)) return true;
  if (errno != ENODEV) return report_errno(subject, "read its interface");
  return report(subject, "there is no interface '%s'; `ip link` lists them", name);
}

static bool require_up(const char *subject, const struct link *link) {
  return link->up || report(subject, "the link of %s is down", link->name);
}

bool require_link(struct vip *vip, const char *subject, int index, struct link *link) {
  return load_link(vip, subject, index, link) && require_up(subject, link);
}

const struct address *held_address(const struct vip *vip, const struct vip_address *address) {
  return find_address(&vip->node, &address->ip, true);
}

const struct route *held_route(struct vip *vip, const struct vip_route *wanted) {
  const struct route *found = find_route(&vip->table, &wanted->route, true);
  if (found == NULL || found->link == 0 || !same_ip(&found->gateway, &wanted->route.gateway)
      || !same_ip(&found->source, &wanted->route.source)) {
    return NULL;
  }
  struct link link;
  if (wanted->interface == NULL) return found;
  return get_link(vip, wanted->interface, 0, &link) && link.index == found->link ? found : NULL;
}

static bool require_not_own(struct vip *vip, const struct vip_address *address) {
  const struct address *own = find_address(&vip->node, &address->ip, false);
  struct link link;
  if (own == NULL) return true;
  return load_link(vip, address->text, own->link, &link)
      && report(address->text, "this is the node's own address on %s: koi did not add it. Choose an unused "
          "address. Only if it is a leftover virtual IP, remove it with `ip address del`", link.name);
}

/* The node's own address with the longest prefix that holds the virtual IP, on one link or (0) on any.
   `rival` is another interface with the same subnet, or 0. */
static const struct address *find_subnet(const struct vip *vip, const struct ip *ip, int link, int *rival) {
  const struct address *best = NULL;
  *rival = 0;
  for (size_t i = 0; i < vip->node.count; i++) {
    const struct address *own = &vip->node.items[i];
    if (own->is_vip || (link != 0 && own->link != link)) continue;
    if (own->prefix == 0 || !same_subnet(&own->peer, ip, own->prefix)) continue;
    if (best == NULL || own->prefix > best->prefix) {
      best = own;
      *rival = 0;
    } else if (own->prefix == best->prefix && own->link != best->link) {
      *rival = own->link;
    }
  }
  return best;
}

bool is_in_own_subnet(const struct vip *vip, const struct ip *ip, int link) {
  int rival;
  return find_subnet(vip, ip, link, &rival) != NULL;
}

const struct address *find_other_prefix(const struct vip *vip, size_t i) {
  const struct ip *ip = &vip->config->addresses[i].ip;
  const struct placement *at = &vip->placements[i];
  int host_prefix = 8 * (int) ip_size(ip);
  const struct address *other = NULL;
  for (size_t n = 0; n < vip->node.count && at->prefix != host_prefix; n++) {
    const struct address *own = &vip->node.items[n];
    if (own->is_vip || own->link != at->link.index || own->prefix == host_prefix) continue;
    if (!same_subnet(&own->peer, ip, own->prefix < at->prefix ? own->prefix : at->prefix)) continue;
    if (own->prefix == at->prefix) return NULL;
    if (other == NULL) other = own;
  }
  return other;
}

static bool place_address(struct vip *vip, const struct vip_address *address, struct placement *at) {
  const char *text = address->text;
  *at = (struct placement){0};
  if (!require_not_own(vip, address)) return false;
  if (address->interface != NULL && !load_named_link(vip, text, address->interface, &at->link)) return false;
  int rival;
  const struct address *subnet = find_subnet(vip, &address->ip, at->link.index, &rival);
  if (address->interface == NULL) {
    if (subnet == NULL) {
      return report(text, "no interface is in its subnet. Check the address and the link, or give a prefix "
          "length and an interface. For nodes in different subnets, see docs/how-to/routed-networks.md");
    }
    struct link other;
    if (!load_link(vip, text, subnet->link, &at->link)) return false;
    if (rival != 0) {
      return load_link(vip, text, rival, &other)
          && report(text, "both %s and %s are in its subnet; name the interface", at->link.name, other.name);
    }
  }
  if (subnet == NULL && address->prefix == 0) {
    /* A link that is switched off has lost its IPv6 addresses. */
    return require_up(text, &at->link)
        && report(text, "%s is not in its subnet. Check the address, or give a prefix length", at->link.name);
  }
  at->prefix = address->prefix != 0 ? address->prefix : subnet->prefix;
  /* A secondary IPv4 address adds no route, but must provide it once the node's own address is deleted. */
  bool secondary = subnet != NULL && address->ip.family == AF_INET && at->prefix == subnet->prefix;
  at->with_route = subnet == NULL || at->prefix < subnet->prefix || secondary;
  if (is_reserved_in_subnet(&address->ip, at->prefix)) {
    return report(text, "this is the network or broadcast address of its /%d subnet", at->prefix);
  }
  return true;
}

/* The search for the longest prefix that holds a gateway, on one link or (0) on any. */
struct reach {
  const struct vip_route *wanted;
  int only_link, link, prefix;
  uint32_t skipped_table; /* one that has the gateway's subnet but is not searched, or 0 */
};

/* The kernel looks for a gateway in the route's own table, and then follows the rules. */
static void consider(struct reach *reach, const struct ip *network, int prefix, int link, uint32_t table) {
  const struct ip *gateway = &reach->wanted->route.gateway;
  if (reach->only_link != 0 && link != reach->only_link) return;
  if ((reach->link != 0 && prefix <= reach->prefix) || !same_subnet(network, gateway, prefix)) return;
  if (table != RT_TABLE_MAIN && table != reach->wanted->route.table
      && !may_reach_table(table, gateway, reach->wanted->interface)) {
    reach->skipped_table = table;
    return;
  }
  reach->link = link;
  reach->prefix = prefix;
}

/* The link on which the gateway is once the service's addresses and routes are there; 0: none. */
static struct reach find_gateway_link(const struct vip *vip, const struct vip_route *wanted, int only_link) {
  const struct vip_config *config = vip->config;
  struct reach reach = {.wanted = wanted, .only_link = only_link};
  for (size_t i = 0; i < config->address_count; i++) {
    const struct placement *at = &vip->placements[i];
    consider(&reach, &config->addresses[i].ip, at->prefix, at->link.index, RT_TABLE_MAIN);
  }
  for (size_t i = 0; i < config->route_count; i++) {
    const struct route *route = &config->routes[i].route;
    if (route->gateway.family != 0) continue;
    consider(&reach, &route->network, route->prefix, vip->route_links[i].index, route->table);
  }
  for (size_t i = 0; i < vip->table.count; i++) {
    const struct route *route = &vip->table.items[i];
    if (route->on_link) consider(&reach, &route->network, route->prefix, route->link, route->table);
  }
  return reach;
}

static bool has_source(const struct vip *vip, const struct ip *source) {
  for (size_t i = 0; i < vip->config->address_count; i++) {
    if (same_ip(&vip->config->addresses[i].ip, source)) return true;
  }
  return find_address(&vip->node, source, false) != NULL;
}

static const struct link *link_of_first_address(const struct vip *vip, int family) {
  for (size_t i = 0; i < vip->config->address_count; i++) {
    if (vip->config->addresses[i].ip.family == family) return &vip->placements[i].link;
  }
  return &vip->placements[0].link;
}

static bool place_route(struct vip *vip, const struct vip_route *wanted, struct link *link) {
  const struct route *route = &wanted->route;
  *link = (struct link){0};
  if (find_route(&vip->table, route, false) != NULL) {
    return report(wanted->text, "the node has a route with this destination and metric that koi did not add. "
        "Choose another metric, or remove that one with `ip route del`");
  }
  if (route->source.family != 0 && !has_source(vip, &route->source)) {
    return report(wanted->text, "src is neither an address of this service nor the node's own");
  }
  if (wanted->interface != NULL) return load_named_link(vip, wanted->text, wanted->interface, link);
  if (route->gateway.family == 0) *link = *link_of_first_address(vip, route->network.family);
  return true;
}

/* What the kernel refuses because of an address that the node has. It accepts a local IPv4 gateway. */
static bool require_no_clash(const struct vip_route *wanted, int only_link, const struct address *own) {
  const struct ip *gateway = &wanted->route.gateway;
  bool same_link = only_link == 0 || only_link == own->link;
  if (gateway->family == AF_INET6) {
    return !same_ip(gateway, &own->ip) || (is_link_local(gateway) && !same_link)
        || report(wanted->text, "its gateway is an address of this node or service. Name a router");
  }
  return !same_link || !same_subnet(&own->peer, gateway, own->prefix) || !is_broadcast(gateway, own->prefix)
      || report(wanted->text, "its gateway is a broadcast address. Name a router");
}

static bool require_valid_gateway(const struct vip *vip, const struct vip_route *wanted, int only_link) {
  for (size_t i = 0; i < vip->node.count; i++) {
    if (!require_no_clash(wanted, only_link, &vip->node.items[i])) return false;
  }
  for (size_t i = 0; i < vip->config->address_count; i++) {
    const struct ip *ip = &vip->config->addresses[i].ip;
    const struct placement *at = &vip->placements[i];
    struct address planned = {.ip = *ip, .peer = *ip, .prefix = at->prefix, .link = at->link.index};
    if (!require_no_clash(wanted, only_link, &planned)) return false;
  }
  return true;
}

static bool place_gateway(struct vip *vip, const struct vip_route *wanted, struct link *link) {
  if (wanted->route.gateway.family == 0) return true;
  if (!require_valid_gateway(vip, wanted, link->index)) return false;
  if (vip->table.partial) return true; /* the kernel will tell */
  struct reach reach = find_gateway_link(vip, wanted, link->index);
  if (reach.link != 0) return load_link(vip, wanted->text, reach.link, link);
  if (reach.skipped_table != 0) {
    return report(wanted->text, "the subnet of its gateway is only in table %u. Put the route in that table, "
        "or add an `ip rule` that leads there for the gateway", reach.skipped_table);
  }
  if (link->index == 0) return report(wanted->text, "no active interface is in the subnet of its gateway");
  return require_up(wanted->text, link)
      && report(wanted->text, "%s is not in the subnet of its gateway", link->name);
}

bool place_all(struct vip *vip, bool links_up) {
  const struct vip_config *config = vip->config;
  for (size_t i = 0; i < config->address_count; i++) {
    if (!place_address(vip, &config->addresses[i], &vip->placements[i])) return false;
    if (links_up && !require_up(config->addresses[i].text, &vip->placements[i].link)) return false;
  }
  for (size_t i = 0; i < config->route_count; i++) {
    if (!place_route(vip, &config->routes[i], &vip->route_links[i])) return false;
  }
  for (size_t i = 0; i < config->route_count; i++) {
    struct link *link = &vip->route_links[i];
    if (!place_gateway(vip, &config->routes[i], link)) return false;
    if (links_up && link->index != 0 && !require_up(config->routes[i].text, link)) return false;
  }
  return true;
}
