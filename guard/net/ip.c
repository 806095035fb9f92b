#define _GNU_SOURCE
#include "ip.h"

#include <arpa/inet.h>
#include <stdlib.h>
#include <string.h>

#include "../common/base.h"

bool parse_ip(const char *text, struct ip *ip) {
  *ip = (struct ip){.family = strchr(text, ':') == NULL ? AF_INET : AF_INET6};
  return inet_pton(ip->family, text, ip->bytes) == 1;
}

bool is_link_local(const struct ip *ip) {
  return ip->family == AF_INET6 && ip->bytes[0] == 0xfe && ip->bytes[1] >> 6 == 2;
}

int common_family(int family, const struct ip *ip) { return ip->family == family ? family : AF_UNSPEC; }

static bool is_routable_unicast(const struct ip *ip) {
  if (ip->family == AF_INET) {
    bool multicast = ip->bytes[0] >> 4 == 0xe;
    return ip->bytes[0] != 0 && ip->bytes[0] != 127 && !multicast && number(ip->bytes) != UINT32_MAX;
  }
  /* 0: ::, ::1, mapped IPv4 */
  return long_number(ip->bytes) != 0 && ip->bytes[0] != 0xff && !is_link_local(ip);
}

bool parse_ip_ignoring_prefix(const char *text, struct ip *ip) {
  char address[INET6_ADDRSTRLEN] = "";
  size_t length = strcspn(text, "/");
  if (length >= sizeof address) return false;
  memcpy(address, text, length);
  return parse_ip(address, ip);
}

const char *parse_virtual_ip(const char *text, struct ip *ip, int *prefix) {
  if (!parse_ip_ignoring_prefix(text, ip)) return "not an IPv4 or IPv6 address";
  if (!is_routable_unicast(ip)) return "a loopback, multicast, link-local or unspecified address";
  *prefix = 0;
  size_t length = strcspn(text, "/");
  if (text[length] == 0) return NULL;
  const char *digits = text + length + 1;
  if (strlen(digits) <= 3 && digits[strspn(digits, "0123456789")] == 0) *prefix = atoi(digits);
  if (*prefix >= 1 && *prefix <= 8 * (int) ip_size(ip)) return NULL;
  return ip->family == AF_INET ? "the prefix length must be 1 to 32" : "the prefix length must be 1 to 128";
}

size_t ip_size(const struct ip *ip) { return ip->family == AF_INET ? 4 : 16; }

bool same_ip(const struct ip *a, const struct ip *b) { return same_subnet(a, b, 8 * (int) ip_size(a)); }

bool same_subnet(const struct ip *a, const struct ip *b, int prefix) {
  size_t whole = (size_t) prefix / 8;
  if (a->family != b->family || memcmp(a->bytes, b->bytes, whole) != 0) return false;
  return prefix % 8 == 0 || (a->bytes[whole] ^ b->bytes[whole]) >> (8 - prefix % 8) == 0;
}

bool is_broadcast(const struct ip *ip, int prefix) {
  return is_reserved_in_subnet(ip, prefix) && (ip->bytes[3] & 1) != 0;
}

bool is_reserved_in_subnet(const struct ip *ip, int prefix) {
  if (ip->family != AF_INET || prefix >= 31) return false;
  uint32_t all = UINT32_MAX >> prefix, host = number(ip->bytes) & all;
  return host == 0 || host == all;
}
