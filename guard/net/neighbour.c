#define _GNU_SOURCE
#include "neighbour.h"

#include <errno.h>
#include <linux/filter.h>
#include <net/ethernet.h>
#include <netinet/icmp6.h>
#include <netinet/if_ether.h>
#include <netinet/ip6.h>
#include <netpacket/packet.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"

enum { PROBES = 3, UNICAST_PROBES = 2 };
enum { MOST_LATE_PACKETS = 256 }; /* read after the time is over, by a process that was kept waiting */

static const unsigned char broadcast[MAC_SIZE] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff};

/* A neighbour solicitation or advertisement; one without a sender has no option. */
struct discovery {
  struct ip6_hdr ip;
  struct icmp6_hdr icmp;
  unsigned char target[16];
  struct { unsigned char type, length, mac[MAC_SIZE]; } option;
};

static struct sockaddr_ll link_address(int link, int family) {
  return (struct sockaddr_ll){.sll_family = AF_PACKET, .sll_ifindex = link, .sll_halen = MAC_SIZE,
      .sll_protocol = htons(family == AF_INET ? ETH_P_ARP : ETH_P_IPV6)};
}

/* Otherwise the other IPv6 traffic of a busy node would crowd the answer out of the socket's buffer. */
static bool accept_only_advertisements(int file) {
  struct sock_filter code[] = {
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(struct discovery, ip.ip6_nxt)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, IPPROTO_ICMPV6, 0, 3),
      BPF_STMT(BPF_LD | BPF_B | BPF_ABS, offsetof(struct discovery, icmp.icmp6_type)),
      BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, ND_NEIGHBOR_ADVERT, 0, 1),
      BPF_STMT(BPF_RET | BPF_K, sizeof(struct discovery)),
      BPF_STMT(BPF_RET | BPF_K, 0),
  };
  struct sock_fprog program = {.len = sizeof code / sizeof *code, .filter = code};
  return setsockopt(file, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof program) == 0;
}

/* It listens on the link of this family's targets, or on all links if they have several. */
static bool open_socket(struct targets targets, int family, int *file) {
  int link = -1;
  for (const struct target *target = targets.items; target < targets.items + targets.count; target++) {
    if (target->ip.family == family) link = link < 0 || link == target->link->index ? target->link->index : 0;
  }
  if (link < 0) return true;
  *file = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); /* 0: deaf until it is bound */
  struct sockaddr_ll here = link_address(link, family);
  return *file >= 0 && (family == AF_INET || accept_only_advertisements(*file))
      && bind(*file, (struct sockaddr *) &here, sizeof here) == 0;
}

bool open_neighbour_sockets(struct targets targets, struct neighbour_sockets *sockets) {
  *sockets = (struct neighbour_sockets){-1, -1};
  return open_socket(targets, AF_INET, &sockets->ipv4) && open_socket(targets, AF_INET6, &sockets->ipv6);
}

void close_neighbour_sockets(struct neighbour_sockets sockets) {
  if (sockets.ipv4 >= 0) close(sockets.ipv4);
  if (sockets.ipv6 >= 0) close(sockets.ipv6);
}

/* A packet that a full queue drops counts as sent, like one that is lost on the wire: both are repeated. */
static bool send_packet(int file, struct sockaddr_ll to, const unsigned char *mac, const void *packet,
    size_t size) {
  memcpy(to.sll_addr, mac, MAC_SIZE);
  if (sendto(file, packet, size, 0, (struct sockaddr *) &to, sizeof to) >= 0) return true;
  return errno == ENOBUFS || errno == EAGAIN;
}

static bool send_arp(int file, const struct target *target, bool announce) {
  struct ether_arp arp = {
      .ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), MAC_SIZE, 4, htons(ARPOP_REQUEST)}};
  memcpy(arp.arp_sha, target->link->mac, MAC_SIZE);
  memcpy(arp.arp_spa, announce ? target->ip.bytes : target->sender.bytes, 4);
  memcpy(arp.arp_tpa, target->ip.bytes, 4);
  const unsigned char *mac = target->receiver != NULL ? target->receiver : broadcast;
  return send_packet(file, link_address(target->link->index, AF_INET), mac, &arp, sizeof arp);
}

/* Over the pseudo-header and the message; the two addresses directly precede the message. */
static uint16_t icmp_checksum(const struct discovery *packet, size_t size) {
  const unsigned char *bytes = (const unsigned char *) packet;
  uint32_t sum = (uint32_t) (size - sizeof packet->ip) + IPPROTO_ICMPV6;
  for (size_t i = offsetof(struct discovery, ip.ip6_src); i < size; i += 2) {
    sum += (uint32_t) bytes[i] << 8 | bytes[i + 1];
  }
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  return htons((uint16_t) ~sum);
}

static bool send_discovery(int file, const struct target *target, bool announce) {
  const struct link *link = target->link;
  const struct ip *ip = &target->ip, *sender = announce ? ip : &target->sender;
  struct discovery packet = {.option.length = 1};
  size_t size = sender->family != 0 ? sizeof packet : offsetof(struct discovery, option);
  unsigned char to[16] = {0xff, 0x02, [15] = 1}; /* all nodes */
  memcpy(packet.target, ip->bytes, 16);
  memcpy(&packet.ip.ip6_src, sender->bytes, 16);
  memcpy(packet.option.mac, link->mac, MAC_SIZE);
  if (announce) {
    packet.icmp.icmp6_type = ND_NEIGHBOR_ADVERT;
    /* Without the router flag, hosts would drop a default route through this address. */
    packet.icmp.icmp6_data32[0] = ND_NA_FLAG_OVERRIDE | (link->forwards_ipv6 ? ND_NA_FLAG_ROUTER : 0);
    packet.option.type = ND_OPT_TARGET_LINKADDR;
  } else {
    packet.icmp.icmp6_type = ND_NEIGHBOR_SOLICIT;
    packet.option.type = ND_OPT_SOURCE_LINKADDR;
    memcpy(to + 11, (unsigned char[]){1, 0xff, ip->bytes[13], ip->bytes[14], ip->bytes[15]}, 5);
  }
  memcpy(&packet.ip.ip6_dst, to, 16);
  packet.ip.ip6_flow = htonl(6u << 28);
  packet.ip.ip6_plen = htons((uint16_t) (size - sizeof packet.ip));
  packet.ip.ip6_nxt = IPPROTO_ICMPV6;
  packet.ip.ip6_hlim = 255;
  packet.icmp.icmp6_cksum = icmp_checksum(&packet, size);
  unsigned char mac[MAC_SIZE] = {0x33, 0x33, to[12], to[13], to[14], to[15]};
  if (target->receiver != NULL) memcpy(mac, target->receiver, MAC_SIZE);
  return send_packet(file, link_address(link->index, AF_INET6), mac, &packet, size);
}

static bool send_message(struct neighbour_sockets sockets, const struct target *target, bool announce) {
  if (target->ip.family == AF_INET) return send_arp(sockets.ipv4, target, announce);
  return send_discovery(sockets.ipv6, target, announce);
}

/* Reads one packet. Returns the target that its sender, `mac`, says it has, or NULL. */
static const struct target *receive_claim(int file, int family, struct targets targets, unsigned char *mac) {
  union { struct ether_arp arp; struct discovery discovery; } packet = {0};
  struct sockaddr_ll from = {0};
  ssize_t size = recvfrom(file, &packet, sizeof packet, 0, (struct sockaddr *) &from,
      &(socklen_t){sizeof from});
  if (size < 0 || from.sll_pkttype == PACKET_OTHERHOST) return NULL; /* also: tagged for another VLAN */
  size_t least = family == AF_INET ? sizeof packet.arp : offsetof(struct discovery, option);
  if ((size_t) size < least) return NULL;
  struct ip claimed = {.family = family};
  memcpy(claimed.bytes, family == AF_INET ? packet.arp.arp_spa : packet.discovery.target, ip_size(&claimed));
  /* A switch that answers for a host may send the frame from its own address. */
  const unsigned char *owner = family == AF_INET ? packet.arp.arp_sha
      : packet.discovery.option.type == ND_OPT_TARGET_LINKADDR ? packet.discovery.option.mac : from.sll_addr;
  memcpy(mac, owner, MAC_SIZE);
  for (const struct target *target = targets.items; target < targets.items + targets.count; target++) {
    if (target->link->index == from.sll_ifindex && same_ip(&target->ip, &claimed)) return target;
  }
  return NULL;
}

static struct probe await_claim(struct neighbour_sockets sockets, struct targets targets, uint64_t end) {
  struct probe probe = {.result = PROBE_ANSWERED};
  for (int late = 0; late < MOST_LATE_PACKETS;) {
    uint64_t time = read_clock(CLOCK_MONOTONIC), left = time < end ? end - time : 0;
    struct pollfd files[] = {{sockets.ipv4, POLLIN, 0}, {sockets.ipv6, POLLIN, 0}};
    int ready = ppoll(files, 2, &(struct timespec){(time_t) (left / SECOND), (long) (left % SECOND)}, NULL);
    if (ready < 0 && errno != EINTR) return (struct probe){.result = PROBE_FAILED, .target = targets.items};
    if (ready == 0) break;
    for (int i = 0; i < 2; i++) {
      if (files[i].revents == 0) continue;
      probe.target = receive_claim(files[i].fd, i == 0 ? AF_INET : AF_INET6, targets, probe.mac);
      if (probe.target != NULL) return probe;
    }
    late += left == 0;
  }
  return (struct probe){.result = PROBE_UNANSWERED};
}

struct probe probe_targets(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos) {
  struct probe probe = {.result = PROBE_UNANSWERED};
  for (int i = 0; i < PROBES && probe.result == PROBE_UNANSWERED; i++) {
    for (const struct target *target = targets.items; target < targets.items + targets.count; target++) {
      if (!send_message(sockets, target, false)) {
        return (struct probe){.result = PROBE_FAILED, .target = target};
      }
    }
    probe = await_claim(sockets, targets, read_clock(CLOCK_MONOTONIC) + nanos / PROBES);
  }
  return probe;
}

struct probe probe_until_unanswered(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos,
    size_t repeats) {
  for (uint64_t pause = nanos / PROBES;; pause *= 2, repeats -= targets.count) {
    uint64_t next = read_clock(CLOCK_MONOTONIC) + pause;
    struct probe probe = probe_targets(sockets, targets, nanos);
    if (probe.result != PROBE_ANSWERED || repeats < targets.count) return probe;
    /* The answers for the other addresses must not count against the next probe. */
    do probe = await_claim(sockets, targets, next);
    while (probe.result == PROBE_ANSWERED && read_clock(CLOCK_MONOTONIC) < next);
  }
}

/*
 * A switch with ARP suppression answers broadcast probes for a host that may have given the address up. By
 * RFC 9161 it leaves unicast probes to the host. Some answer those too, and then also a probe that is sent to
 * this node's own MAC address, which reaches no host. So a host has the address if the probes to it get more
 * answers than those to this node. A clone or an ipvlan sibling has this node's MAC address, so a made-up one
 * stands in if the answer names that.
 */
enum receiver { TO_ALL, TO_OWNER, TO_SELF, RECEIVERS };
enum { MOST_ANSWERS = 8 * PROBES }; /* more are not from a switch's table */

struct answers { int count[RECEIVERS]; unsigned char mac[MAC_SIZE]; };

struct search {
  struct neighbour_sockets sockets;
  struct targets targets;
  struct answers *answers; /* for each target */
  struct probe outcome;    /* the search goes on while this is unanswered */
};

static const unsigned char unused_mac[MAC_SIZE] = {0x02, 'k', 'o', 'i', 0, 0};

static bool names_own_mac(const struct target *target, const struct answers *answers) {
  return answers->count[TO_ALL] > 0 && memcmp(answers->mac, target->link->mac, MAC_SIZE) == 0;
}

static bool is_from_host(const struct target *target, const struct answers *answers) {
  /* No switch forwards a unicast to a clone. Its advertisement still arrives, because that is a multicast. */
  if (target->ip.family == AF_INET6 && names_own_mac(target, answers)) return answers->count[TO_SELF] == 0;
  return answers->count[TO_OWNER] > answers->count[TO_SELF];
}

static void count_answers(struct search *search, enum receiver to, uint64_t nanos) {
  uint64_t end = read_clock(CLOCK_MONOTONIC) + nanos;
  while (search->outcome.result == PROBE_UNANSWERED) {
    struct probe probe = await_claim(search->sockets, search->targets, end);
    if (probe.result != PROBE_ANSWERED) {
      search->outcome = probe;
      return;
    }
    struct answers *answers = &search->answers[probe.target - search->targets.items];
    /* A table has one MAC address for an address, so of two that answer, one is a host. */
    bool second = answers->count[TO_ALL] > 0 && memcmp(answers->mac, probe.mac, MAC_SIZE) != 0;
    if (second || ++answers->count[to] > MOST_ANSWERS) search->outcome = probe;
    memcpy(answers->mac, probe.mac, MAC_SIZE);
  }
}

/* Broadcasts for the targets without an answer, or sends unicasts for those answered in the step before. */
static void ask(struct search *search, enum receiver to, uint64_t nanos) {
  bool sent = false;
  for (size_t i = 0; i < search->targets.count && search->outcome.result == PROBE_UNANSWERED; i++) {
    const struct answers *answers = &search->answers[i];
    if (to == TO_ALL ? answers->count[TO_ALL] > 0 : answers->count[to - 1] == 0) continue;
    struct target target = search->targets.items[i];
    target.receiver = to == TO_ALL ? NULL : to == TO_OWNER ? answers->mac : target.link->mac;
    if (to == TO_SELF && names_own_mac(&target, answers)) target.receiver = unused_mac;
    for (int left = to == TO_ALL ? 1 : UNICAST_PROBES; left > 0; left--) {
      if (send_message(search->sockets, &target, false)) continue;
      search->outcome = (struct probe){.result = PROBE_FAILED, .target = &search->targets.items[i]};
    }
    sent = true;
  }
  if (sent) count_answers(search, to, nanos);
}

struct probe probe_for_owner(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos) {
  struct answers *answers = new_array(targets.count, sizeof *answers);
  struct search search = {sockets, targets, answers, {.result = PROBE_UNANSWERED}};
  for (int i = 0; i < PROBES; i++) ask(&search, TO_ALL, nanos / PROBES);
  bool answered = false;
  for (size_t i = 0; i < targets.count; i++) answered |= answers[i].count[TO_ALL] > 0;
  if (answered) count_answers(&search, TO_ALL, nanos); /* a late one must not count for the next step */
  ask(&search, TO_OWNER, nanos);
  ask(&search, TO_SELF, nanos);
  for (size_t i = 0; i < targets.count && search.outcome.result == PROBE_UNANSWERED; i++) {
    if (!is_from_host(&targets.items[i], &answers[i])) continue;
    search.outcome = (struct probe){.result = PROBE_ANSWERED, .target = &targets.items[i]};
    memcpy(search.outcome.mac, answers[i].mac, MAC_SIZE);
  }
  int error = errno;
  free(answers);
  errno = error;
  return search.outcome;
}

static bool also_has(struct neighbour_sockets sockets, const struct probe *answer, const struct ip *ip,
    uint64_t nanos) {
  struct target target = {.link = answer->target->link, .ip = *ip, .receiver = answer->mac};
  return probe_targets(sockets, (struct targets){&target, 1}, nanos).result != PROBE_UNANSWERED;
}

/* Linux answers ARP for each of its addresses on all its interfaces, so two MAC addresses may be one host. */
static bool may_be_one_host(struct neighbour_sockets sockets, const struct probe pair[2],
    const struct ip *holder, uint64_t nanos) {
  if (pair->target->ip.family != AF_INET) return false;
  return holder->family != AF_INET
      || (also_has(sockets, &pair[0], holder, nanos) && also_has(sockets, &pair[1], holder, nanos));
}

struct probe probe_for_rival(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos,
    const struct ip *holder, struct probe *other) {
  for (const struct target *target = targets.items; target < targets.items + targets.count; target++) {
    if (send_message(sockets, target, false)) continue;
    return (struct probe){.result = PROBE_FAILED, .target = target};
  }
  struct probe (*pairs)[2] = new_array(targets.count, sizeof *pairs);
  uint64_t end = read_clock(CLOCK_MONOTONIC) + nanos;
  for (size_t left = MOST_ANSWERS * targets.count; left > 0; left--) {
    struct probe answer = await_claim(sockets, targets, end);
    if (answer.result != PROBE_ANSWERED) break;
    struct probe *pair = pairs[answer.target - targets.items];
    pair[pair->target != NULL && memcmp(pair->mac, answer.mac, MAC_SIZE) != 0] = answer;
  }
  struct probe outcome = {.result = PROBE_UNANSWERED};
  for (size_t i = 0; i < targets.count && outcome.result == PROBE_UNANSWERED; i++) {
    if (pairs[i][1].target == NULL || may_be_one_host(sockets, pairs[i], holder, nanos)) continue;
    outcome = pairs[i][0];
    *other = pairs[i][1];
  }
  free(pairs);
  return outcome;
}

const char *answering_mac(const struct probe *probe, char text[MAC_TEXT_SIZE]) {
  const unsigned char *m = probe->mac;
  snprintf(text, MAC_TEXT_SIZE, "%02x:%02x:%02x:%02x:%02x:%02x", m[0], m[1], m[2], m[3], m[4], m[5]);
  return text;
}

bool announce_target(struct neighbour_sockets sockets, const struct target *target) {
  return send_message(sockets, target, true);
}
