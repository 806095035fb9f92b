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
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"

enum { PROBES = 3 };

static const unsigned char broadcast[MAC_SIZE] = {0xff, 0xff, 0xff, 0xff, 0xff, 0xff};

/* A neighbour solicitation or advertisement; only the latter has the option. */
struct discovery {
  struct ip6_hdr ip;
  struct icmp6_hdr icmp;
  unsigned char target[16];
  struct { unsigned char type, length, mac[MAC_SIZE]; } option;
};

static struct sockaddr_ll link_address(const struct link *link, const struct ip *ip) {
  return (struct sockaddr_ll){.sll_family = AF_PACKET, .sll_ifindex = link->index, .sll_halen = MAC_SIZE,
      .sll_protocol = htons(ip->family == AF_INET ? ETH_P_ARP : ETH_P_IPV6)};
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

int open_neighbour_socket(const struct link *link, const struct ip *ip) {
  int file = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0); /* 0: deaf until it is bound */
  if (file < 0) return -1;
  struct sockaddr_ll here = link_address(link, ip);
  bool filtered = ip->family == AF_INET || accept_only_advertisements(file);
  if (filtered && bind(file, (struct sockaddr *) &here, sizeof here) == 0) return file;
  int error = errno;
  close(file);
  errno = error;
  return -1;
}

/* A packet that a full queue drops counts as sent, like one that is lost on the wire: both are repeated. */
static bool send_packet(int file, struct sockaddr_ll to, const unsigned char *mac, const void *packet,
    size_t size) {
  memcpy(to.sll_addr, mac, MAC_SIZE);
  if (sendto(file, packet, size, 0, (struct sockaddr *) &to, sizeof to) >= 0) return true;
  return errno == ENOBUFS || errno == EAGAIN;
}

/* A probe has no sender address, so it changes nobody's cache. */
static bool send_arp(int file, const struct link *link, const struct ip *ip, bool announce) {
  struct ether_arp arp = {
      .ea_hdr = {htons(ARPHRD_ETHER), htons(ETH_P_IP), MAC_SIZE, 4, htons(ARPOP_REQUEST)}};
  memcpy(arp.arp_sha, link->mac, MAC_SIZE);
  if (announce) memcpy(arp.arp_spa, ip->bytes, 4);
  memcpy(arp.arp_tpa, ip->bytes, 4);
  return send_packet(file, link_address(link, ip), broadcast, &arp, sizeof arp);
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

static bool send_discovery(int file, const struct link *link, const struct ip *ip, bool announce) {
  struct discovery packet = {0};
  size_t size = announce ? sizeof packet : offsetof(struct discovery, option);
  unsigned char to[16] = {0xff, 0x02, [15] = 1}; /* all nodes */
  memcpy(packet.target, ip->bytes, 16);
  if (announce) {
    memcpy(&packet.ip.ip6_src, ip->bytes, 16);
    packet.icmp.icmp6_type = ND_NEIGHBOR_ADVERT;
    /* Without the router flag, hosts would drop a default route through this address. */
    packet.icmp.icmp6_data32[0] = ND_NA_FLAG_OVERRIDE | (link->forwards_ipv6 ? ND_NA_FLAG_ROUTER : 0);
    packet.option.type = ND_OPT_TARGET_LINKADDR;
    packet.option.length = 1;
    memcpy(packet.option.mac, link->mac, MAC_SIZE);
  } else {
    packet.icmp.icmp6_type = ND_NEIGHBOR_SOLICIT;
    memcpy(to + 11, (unsigned char[]){1, 0xff, ip->bytes[13], ip->bytes[14], ip->bytes[15]}, 5);
  }
  memcpy(&packet.ip.ip6_dst, to, 16);
  packet.ip.ip6_flow = htonl(6u << 28);
  packet.ip.ip6_plen = htons((uint16_t) (size - sizeof packet.ip));
  packet.ip.ip6_nxt = IPPROTO_ICMPV6;
  packet.ip.ip6_hlim = 255;
  packet.icmp.icmp6_cksum = icmp_checksum(&packet, size);
  unsigned char mac[MAC_SIZE] = {0x33, 0x33, to[12], to[13], to[14], to[15]};
  return send_packet(file, link_address(link, ip), mac, &packet, size);
}

static bool send_message(int file, const struct link *link, const struct ip *ip, bool announce) {
  return (ip->family == AF_INET ? send_arp : send_discovery)(file, link, ip, announce);
}

/* Reads one packet. True: its sender, `mac`, says that it has the address. */
static bool receive_claim(int file, const struct ip *ip, unsigned char mac[MAC_SIZE]) {
  union { struct ether_arp arp; struct discovery discovery; } packet = {0};
  struct sockaddr_ll from = {0};
  ssize_t size = recvfrom(file, &packet, sizeof packet, 0, (struct sockaddr *) &from,
      &(socklen_t){sizeof from});
  if (size < 0 || from.sll_pkttype == PACKET_OTHERHOST) return false; /* also: tagged for another VLAN */
  memcpy(mac, from.sll_addr, MAC_SIZE);
  if (ip->family == AF_INET) {
    return (size_t) size >= sizeof packet.arp && memcmp(packet.arp.arp_spa, ip->bytes, 4) == 0;
  }
  return (size_t) size >= offsetof(struct discovery, option)
      && memcmp(packet.discovery.target, ip->bytes, 16) == 0;
}

enum probe probe_address(int file, const struct link *link, const struct ip *ip, uint64_t nanos,
    unsigned char mac[MAC_SIZE]) {
  for (int i = 0; i < PROBES; i++) {
    if (!send_message(file, link, ip, false)) return PROBE_FAILED;
    uint64_t time = read_clock(CLOCK_MONOTONIC), end = time + nanos / PROBES;
    for (; time < end; time = read_clock(CLOCK_MONOTONIC)) {
      struct timespec left = {0, (long) (end - time)};
      int ready = ppoll(&(struct pollfd){file, POLLIN, 0}, 1, &left, NULL);
      if (ready < 0 && errno != EINTR) return PROBE_FAILED;
      if (ready > 0 && receive_claim(file, ip, mac)) return PROBE_IN_USE;
    }
  }
  return PROBE_FREE;
}

bool announce_address(int file, const struct link *link, const struct ip *ip) {
  return send_message(file, link, ip, true);
}
