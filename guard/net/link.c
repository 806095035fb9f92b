#define _GNU_SOURCE
#include "link.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

#include <linux/if.h>
#include <linux/if_arp.h>
#include <linux/ip.h>
#include <linux/ipv6.h>

#include "../common/base.h"
#include "netlink.h"

/* One of the interface's sysctls, which the kernel sends as an array for each family. */
static bool is_set(struct attribute all, int family, int array, size_t index) {
  uint32_t value = 0;
  struct attribute settings = find_attribute(find_attribute(all, IFLA_AF_SPEC), family);
  return read_attribute(find_attribute(settings, array), index * sizeof value, &value, sizeof value) && value;
}

static void receive_link(const struct nlmsghdr *reply, void *to) {
  struct link *link = to;
  const struct ifinfomsg *info = NLMSG_DATA(reply);
  struct attribute all = attributes_of(reply, sizeof *info), name = find_attribute(all, IFLA_IFNAME);
  link->index = info->ifi_index;
  if (name.size <= sizeof link->name) read_attribute(name, 0, link->name, name.size);
  link->enabled = (info->ifi_flags & IFF_UP) != 0;
  /* Not IFF_RUNNING, which follows the carrier up to a second late. */
  link->up = (info->ifi_flags & (IFF_UP | IFF_LOWER_UP | IFF_DORMANT)) == (IFF_UP | IFF_LOWER_UP);
  link->has_neighbours = info->ifi_type == ARPHRD_ETHER && (info->ifi_flags & IFF_NOARP) == 0
      && read_attribute(find_attribute(all, IFLA_ADDRESS), 0, link->mac, sizeof link->mac);
  link->is_loopback = (info->ifi_flags & IFF_LOOPBACK) != 0;
  link->forwards_ipv6 = is_set(all, AF_INET6, IFLA_INET6_CONF, DEVCONF_FORWARDING);
  link->promotes_secondaries = is_set(all, AF_INET, IFLA_INET_CONF, IPV4_DEVCONF_PROMOTE_SECONDARIES - 1);
}

static bool request_link(int index, const char *name, struct link *link) {
  struct request request;
  start_request(&request, RTM_GETLINK, 0, &(struct ifinfomsg){.ifi_index = index}, sizeof(struct ifinfomsg));
  if (name != NULL) add_attribute(&request, IFLA_IFNAME, name, strlen(name) + 1);
  *link = (struct link){0};
  return send_request(&request, receive_link, link);
}

bool read_link(int index, struct link *link) { return request_link(index, NULL, link); }

bool find_link(const char *name, struct link *link) {
  if (name[0] != 0 && strlen(name) < LINK_NAME_SIZE) return request_link(0, name, link);
  errno = ENODEV;
  return false;
}

bool set_promote_secondaries(int index, bool on) {
  struct request request;
  start_request(&request, RTM_SETLINK, 0, &(struct ifinfomsg){.ifi_index = index}, sizeof(struct ifinfomsg));
  struct rtattr *families = add_attribute(&request, IFLA_AF_SPEC, NULL, 0);
  struct rtattr *ipv4 = add_attribute(&request, AF_INET, NULL, 0);
  struct rtattr *settings = add_attribute(&request, IFLA_INET_CONF, NULL, 0);
  add_attribute(&request, IPV4_DEVCONF_PROMOTE_SECONDARIES, &(uint32_t){on}, sizeof(uint32_t));
  end_nest(&request, settings);
  end_nest(&request, ipv4);
  end_nest(&request, families);
  return send_request(&request, NULL, NULL);
}

uint64_t link_deadline(void) {
  const char *millis = getenv("KOI_LINK_WAIT_MS");
  return read_clock(CLOCK_MONOTONIC) + (millis == NULL ? 0 : strtoull(millis, NULL, 10)) * MILLI;
}

bool await_retry(uint64_t deadline) {
  if (read_clock(CLOCK_MONOTONIC) >= deadline) return false;
  nanosleep(&(struct timespec){.tv_nsec = RETRY_MS * MILLI}, NULL);
  return true;
}
