/*
 * IPv4 and IPv6 addresses as values.
 */
#ifndef KOI_NET_IP_H
#define KOI_NET_IP_H

#include <stdbool.h>
#include <stddef.h>

struct ip {
  int family;              /* AF_INET or AF_INET6 */
  unsigned char bytes[16]; /* IPv4: the first four, then zeros */
};

bool parse_ip(const char *text, struct ip *ip);
bool parse_ip_ignoring_prefix(const char *text, struct ip *ip);

/* ADDRESS[/PREFIX]; the prefix is 0 if there is none. Returns NULL, or why this cannot be a virtual IP. */
const char *parse_virtual_ip(const char *text, struct ip *ip, int *prefix);

bool is_link_local(const struct ip *ip); /* IPv6 only */

/* `family` if the address has it too, else AF_UNSPEC. */
int common_family(int family, const struct ip *ip);

size_t ip_size(const struct ip *ip);
bool same_ip(const struct ip *a, const struct ip *b);
bool same_subnet(const struct ip *a, const struct ip *b, int prefix);

/* Whether it is the network or broadcast address of an IPv4 subnet. */
bool is_reserved_in_subnet(const struct ip *ip, int prefix);
bool is_broadcast(const struct ip *ip, int prefix);

#endif
