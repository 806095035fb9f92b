#define _GNU_SOURCE
#include "rule.h"

#include <linux/fib_rules.h>
#include <string.h>

#include "netlink.h"

struct search { uint32_t table; const struct ip *gateway; const char *interface; bool found; };

static bool selects_ip(struct attribute selector, int prefix, const struct ip *ip) {
  struct ip network = {.family = ip->family};
  return !read_attribute(selector, 0, network.bytes, ip_size(ip)) || same_subnet(&network, ip, prefix);
}

static bool selects_interface(struct attribute selector, const char *name) {
  return selector.value == NULL || (name != NULL && strncmp(selector.value, name, selector.size) == 0);
}

/* The lookup of a gateway has neither a source address nor a mark, and comes from no outside interface. */
static bool may_match(const struct fib_rule_hdr *rule, struct attribute all, const struct search *search) {
  if ((rule->flags & FIB_RULE_INVERT) != 0) return true;
  uint32_t mark = 0, mask = UINT32_MAX;
  read_attribute(find_attribute(all, FRA_FWMARK), 0, &mark, sizeof mark);
  read_attribute(find_attribute(all, FRA_FWMASK), 0, &mask, sizeof mask);
  struct ip no_source = {.family = search->gateway->family};
  return (mark & mask) == 0 && selects_ip(find_attribute(all, FRA_SRC), rule->src_len, &no_source)
      && selects_ip(find_attribute(all, FRA_DST), rule->dst_len, search->gateway)
      && selects_interface(find_attribute(all, FRA_IIFNAME), "lo")
      && selects_interface(find_attribute(all, FRA_OIFNAME), search->interface);
}

static void receive_rule(const struct nlmsghdr *reply, void *to) {
  struct search *search = to;
  const struct fib_rule_hdr *rule = NLMSG_DATA(reply);
  if (rule->family != search->gateway->family || rule->action != FR_ACT_TO_TBL) return;
  struct attribute all = attributes_of(reply, sizeof *rule);
  uint32_t table = rule->table;
  read_attribute(find_attribute(all, FRA_TABLE), 0, &table, sizeof table);
  /* The rule for VRFs names no table: it takes that of the interface. */
  bool by_vrf = search->interface != NULL && find_attribute(all, FRA_L3MDEV).value != NULL;
  search->found |= (table == search->table || by_vrf) && may_match(rule, all, search);
}

bool may_reach_table(uint32_t table, const struct ip *gateway, const char *interface) {
  struct request request;
  struct fib_rule_hdr filter = {.family = (__u8) gateway->family};
  start_request(&request, RTM_GETRULE, NLM_F_DUMP, &filter, sizeof filter);
  struct search search = {.table = table, .gateway = gateway, .interface = interface};
  return !send_request(&request, receive_rule, &search) || search.found;
}
