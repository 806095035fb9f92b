#define _GNU_SOURCE
#include "link_check.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../common/base.h"
#include "address.h"
#include "neighbour.h"
#include "netlink.h"
#include "report.h"

enum { DONE = 0, FAILED = 1, USAGE = 2 };

/* For three requests; the first answer ends it. A router's control plane can be slow. */
enum { GATEWAY_WAIT_MS = 900 };

static const char INTERFACE[] = "interface ", GATEWAY[] = "gateway ";

struct link_check {
  const char **interfaces; /* whole arguments, as is the gateway's text */
  struct link *links;      /* one for each interface */
  size_t count;
  const char *gateway_text; /* NULL: no gateway */
  struct ip gateway;
};

static bool parse_arguments(int count, char **arguments, struct link_check *check) {
  for (int i = 0; i < count; i++) {
    const char *text = arguments[i];
    if (strncmp(text, INTERFACE, strlen(INTERFACE)) == 0) {
      check->interfaces[check->count++] = text;
    } else if (strncmp(text, GATEWAY, strlen(GATEWAY)) == 0 && check->gateway_text == NULL
        && parse_ip(text + strlen(GATEWAY), &check->gateway)) {
      check->gateway_text = text;
    } else {
      return report(text, "expected 'interface NAME', or once 'gateway ADDRESS'");
    }
  }
  return true;
}

static bool require_up(const char *subject, const char *name, const struct link *link) {
  return link->up || report(subject, link->enabled ? "%s has no carrier" : "%s is down", name);
}

static bool read_interfaces(struct link_check *check, bool must_be_up) {
  for (size_t i = 0; i < check->count; i++) {
    const char *text = check->interfaces[i];
    if (!find_link(text + strlen(INTERFACE), &check->links[i])) {
      if (errno != ENODEV) return report_errno(text, "read it");
      return report(text, "there is no such interface; `ip link` lists them");
    }
    if (must_be_up && !require_up(text, "it", &check->links[i])) return false;
  }
  return true;
}

static bool is_near(const struct address *own, const struct ip *gateway) {
  return !own->is_vip && own->prefix > 0 && same_subnet(&own->peer, gateway, own->prefix);
}

/* The sender of a request: never a virtual IP, which a late request would draw back to this node. Without
   one, a request is a probe for duplicates, which a host answers too. */
static struct ip find_sender(const struct addresses *node, const struct ip *gateway, int link) {
  struct ip sender = {0};
  for (const struct address *own = node->items; own < node->items + node->count; own++) {
    if (own->link == link && is_near(own, gateway)) return own->ip;
    if (own->link == link && is_link_local(&own->ip)) sender = own->ip;
  }
  return sender;
}

static bool has_link(const struct link *links, size_t count, int index) {
  for (size_t i = 0; i < count; i++) {
    if (links[i].index == index) return true;
  }
  return false;
}

/* The links on which the node is in the gateway's subnet; without one, the service's interfaces. A standby
   may have no address there, and every link has the link-local subnet. */
static bool find_gateway_links(const struct link_check *check, const struct addresses *node,
    struct link *links, size_t *count) {
  *count = 0;
  for (size_t i = 0; i < node->count && !is_link_local(&check->gateway); i++) {
    const struct address *own = &node->items[i];
    if (!is_near(own, &check->gateway) || has_link(links, *count, own->link)) continue;
    if (!read_link(own->link, &links[*count])) return report_errno(check->gateway_text, "read its interface");
    ++*count;
  }
  if (*count > 0) return true;
  for (; *count < check->count; ++*count) links[*count] = check->links[*count];
  return *count > 0 || report(check->gateway_text, "no interface is in its subnet. Check the address and the "
      "link, or name the interface");
}

static bool ask(const struct link_check *check, struct targets targets) {
  const char *text = check->gateway_text;
  struct neighbour_sockets sockets;
  struct probe probe = {.result = PROBE_FAILED};
  if (open_neighbour_sockets(targets, &sockets)) {
    probe = probe_targets(sockets, targets, GATEWAY_WAIT_MS * MILLI);
  }
  if (probe.result == PROBE_FAILED) report_errno(text, "ask it");
  close_neighbour_sockets(sockets);
  if (probe.result != PROBE_UNANSWERED) return probe.result == PROBE_ANSWERED;
  return report(text, "it does not answer %s on %s%s",
      check->gateway.family == AF_INET ? "ARP requests" : "neighbour solicitations",
      targets.items[0].link->name, targets.count > 1 ? " or the other interfaces" : "");
}

static bool check_gateway_on(const struct link_check *check, const struct addresses *node,
    const struct link *links, size_t count, bool must_answer) {
  const char *text = check->gateway_text;
  struct targets targets = {.items = new_array(count, sizeof *targets.items)};
  const struct link *ethernet = NULL;
  for (const struct link *link = links; link < links + count; link++) {
    if (!link->has_neighbours) continue;
    ethernet = link;
    if (!link->up) continue;
    targets.items[targets.count++] = (struct target){.name = text, .link = link, .ip = check->gateway,
        .sender = find_sender(node, &check->gateway, link->index)};
  }
  bool good = true;
  if (ethernet == NULL) {
    good = report(text, "%s has neither ARP nor neighbour discovery; use a script", links->name);
  } else if (must_answer) {
    good = targets.count > 0 ? ask(check, targets) : require_up(text, ethernet->name, ethernet);
  }
  free(targets.items);
  return good;
}

static bool check_gateway(const struct link_check *check, bool must_answer) {
  const char *text = check->gateway_text;
  if (text == NULL) return true;
  struct addresses node = {0};
  bool good = list_addresses(check->gateway.family, &node) || report_errno(text, "list the node's addresses");
  if (good && find_address(&node, &check->gateway, false) != NULL) {
    good = report(text, "this is the node's own address");
  }
  struct link *links = new_array(node.count + check->count, sizeof *links);
  size_t count;
  good = good && find_gateway_links(check, &node, links, &count)
      && check_gateway_on(check, &node, links, count, must_answer);
  free(links);
  free(node.items);
  return good;
}

/* Returns when an interface has failed. */
static int watch(struct link_check *check, const char *subject) {
  int changes = subscribe_to_changes(false); /* before the first look, so that no change is missed */
  if (changes < 0) {
    report_errno(subject, "watch the links");
    return FAILED;
  }
  while (read_interfaces(check, true)) await_change(changes, 0, LINK_POLL_MS);
  close(changes);
  return FAILED;
}

static int run_verb(const char *verb, struct link_check *check, const char *subject) {
  if (strcmp(verb, "watch") == 0) return watch(check, subject);
  bool is_status = strcmp(verb, "status") == 0;
  if (is_status || strcmp(verb, "check") == 0) {
    uint64_t deadline = is_status ? link_deadline() : 0;
    while (!read_interfaces(check, is_status) || !check_gateway(check, is_status)) {
      if (!await_retry(deadline)) return FAILED;
    }
    return DONE;
  }
  report(subject, "unknown action '%s': expected status, watch or check", verb);
  return USAGE;
}

int run_link_check(const char *verb, int count, char **arguments) {
  struct link_check check = {.interfaces = new_array((size_t) count, sizeof *check.interfaces),
      .links = new_array((size_t) count, sizeof *check.links)};
  int code = parse_arguments(count, arguments, &check) ? run_verb(verb, &check, arguments[0]) : USAGE;
  free(check.interfaces);
  free(check.links);
  return code;
}
