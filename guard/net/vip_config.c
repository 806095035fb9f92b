#define _GNU_SOURCE
#include "vip_config.h"

#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "../common/base.h"
#include "link.h"
#include "report.h"

enum { IPV6_DEFAULT_METRIC = 1024 };

static bool starts_with(const char *text, const char *start) {
  return strncmp(text, start, strlen(start)) == 0;
}

static bool parse_number(const char *text, uint32_t *to) {
  size_t length = strlen(text);
  if (length == 0 || length > 10 || strspn(text, "0123456789") != length) return false;
  unsigned long long value = strtoull(text, NULL, 10);
  *to = (uint32_t) value;
  return value <= UINT32_MAX;
}

static void include_family(struct vip_config *config, const struct ip *ip) {
  bool first = config->address_count + config->route_count == 1;
  config->family = first ? ip->family : common_family(config->family, ip);
}

static bool add_address(struct vip_config *config, const char *text, const char *interface) {
  struct vip_address *address = &config->addresses[config->address_count++];
  *address = (struct vip_address){.text = text, .interface = interface};
  const char *trouble = parse_virtual_ip(text, &address->ip, &address->prefix);
  /* A removal deletes only what has koi's mark, so an address that koi cannot add is simply not found. */
  if (config->for_removal && parse_ip_ignoring_prefix(text, &address->ip)) trouble = NULL;
  if (trouble != NULL) return report(text, "cannot be a virtual IP: %s", trouble);
  include_family(config, &address->ip);
  return true;
}

/* ADDRESS[/PREFIX] [dev INTERFACE] [label LABEL] */
static bool parse_address(struct vip_config *config, char *words) {
  if (!add_address(config, strsep(&words, " "), NULL)) return false;
  struct vip_address *address = &config->addresses[config->address_count - 1];
  while (words != NULL) {
    const char *name = strsep(&words, " "), *value = strsep(&words, " ");
    if (value != NULL && strcmp(name, "dev") == 0) address->interface = value;
    else if (value != NULL && strcmp(name, "label") == 0) address->label = value;
    else return report(address->text, "expected 'dev INTERFACE' or 'label LABEL', found '%s'", name);
  }
  const char *label = address->label;
  return label == NULL || (address->ip.family == AF_INET && label[0] != 0 && strlen(label) < LINK_NAME_SIZE)
      || report(address->text, "a label needs an IPv4 address, and has 1 to 15 characters");
}

static bool parse_route_option(struct vip_route *wanted, const char *name, const char *value) {
  struct route *route = &wanted->route;
  struct ip *ip = strcmp(name, "via") == 0 ? &route->gateway : NULL;
  if (strcmp(name, "src") == 0) ip = &route->source;
  if (ip != NULL) return parse_ip(value, ip) && ip->family == route->network.family;
  if (strcmp(name, "metric") == 0) return parse_number(value, &route->metric);
  if (strcmp(name, "table") == 0) return parse_number(value, &route->table) && route->table != 0;
  wanted->interface = value;
  return strcmp(name, "dev") == 0;
}

/* NETWORK/PREFIX [via GATEWAY] [dev INTERFACE] [src ADDRESS] [metric N] [table N] */
static bool parse_route(struct vip_config *config, const char *text, char *words) {
  struct vip_route *wanted = &config->routes[config->route_count++];
  *wanted = (struct vip_route){.text = text, .route.table = RT_TABLE_MAIN};
  struct route *route = &wanted->route;
  char *length = strsep(&words, " ");
  const char *network = strsep(&length, "/");
  uint32_t prefix;
  if (length == NULL || !parse_ip(network, &route->network) || !parse_number(length, &prefix)
      || prefix > 8 * ip_size(&route->network)) {
    return report(text, "expected a destination with its prefix length");
  }
  route->prefix = (int) prefix;
  while (words != NULL) {
    const char *name = strsep(&words, " "), *value = strsep(&words, " ");
    if (value == NULL || !parse_route_option(wanted, name, value)) {
      return report(text, "'%s' is unknown, or has a wrong value", name);
    }
  }
  if (route->network.family == AF_INET6 && route->metric == 0) route->metric = IPV6_DEFAULT_METRIC;
  include_family(config, &route->network);
  return true;
}

/* Makes room for `count` arguments, and for a copy of each that may be split into words. */
static void allocate(int count, char **arguments, struct vip_config *config) {
  size_t size = 0;
  for (int i = 0; i < count; i++) size += strlen(arguments[i]) + 1;
  *config = (struct vip_config){.words = new_array(size, 1),
      .addresses = new_array((size_t) count, sizeof *config->addresses),
      .routes = new_array((size_t) count, sizeof *config->routes)};
}

static char *copy(char **room, const char *text) {
  char *start = *room;
  *room = stpcpy(start, text) + 1;
  return start;
}

/* Parses one argument. `words` is a copy of `text`. */
typedef bool argument_parser(struct vip_config *config, const char *text, char *words);

/* Leaves out a wrong argument. A removal goes on after it, so that the others are still removed. */
static bool parse_each(int count, char **arguments, argument_parser *parse, struct vip_config *config) {
  char *room = config->words;
  bool all = true;
  for (int i = 0; i < count && (all || config->for_removal); i++) {
    struct vip_config before = *config;
    if (parse(config, arguments[i], copy(&room, arguments[i]))) continue;
    *config = before;
    all = false;
  }
  return all;
}

static bool parse_setting(struct vip_config *config, const char *text, char *words) {
  const char *key = strsep(&words, " ");
  bool takes_route = config->address_count > 0 || config->for_removal;
  if (words != NULL && strcmp(key, "address") == 0) return parse_address(config, words);
  if (words != NULL && strcmp(key, "route") == 0 && takes_route) return parse_route(config, text, words);
  return report(text, "expected 'address ...', or after the first 'route ...'");
}

bool parse_vip_arguments(int count, char **arguments, bool for_removal, struct vip_config *config) {
  allocate(count, arguments, config);
  config->for_removal = for_removal;
  if (count > 2 || starts_with(arguments[0], "address ")) {
    return parse_each(count, arguments, parse_setting, config);
  }
  if (add_address(config, arguments[0], count == 2 ? arguments[1] : NULL)) return true;
  config->address_count = 0;
  return false;
}

bool is_vip_leftover(const char *name) {
  struct ip ip;
  if (starts_with(name, "route:")) return strchr(name, '/') != NULL; /* the name of a unit has no slash */
  return starts_with(name, "vip:") && parse_ip_ignoring_prefix(name + strlen("vip:"), &ip);
}

static bool parse_leftover(struct vip_config *config, const char *name, char *words) {
  if (!is_vip_leftover(name)) return report(name, "expected vip:ADDRESS or route:ROUTE");
  char *value = strchr(words, ':') + 1;
  return starts_with(name, "route:") ? parse_route(config, name, value) : add_address(config, value, NULL);
}

bool parse_vip_leftovers(int count, char **names, struct vip_config *config) {
  allocate(count, names, config);
  config->for_removal = true;
  return parse_each(count, names, parse_leftover, config);
}

void free_vip_config(struct vip_config *config) {
  free(config->addresses);
  free(config->routes);
  free(config->words);
}
