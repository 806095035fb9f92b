/*
 * ARP (RFC 5227) and IPv6 neighbour discovery (RFC 4861, 4862) on Ethernet links, through packet sockets.
 */
#ifndef KOI_NET_NEIGHBOUR_H
#define KOI_NET_NEIGHBOUR_H

#include <stdint.h>

#include "ip.h"
#include "link.h"

/* An address to ask for, or to announce. */
struct target {
  const char *name; /* for the caller's messages */
  const struct link *link;
  struct ip ip;
  struct ip sender; /* of a request. Family 0: none, so that it changes nobody's cache */
  const unsigned char *receiver; /* the MAC address that a request is sent to; NULL: all hosts */
};
struct targets { struct target *items; size_t count; };

/* One socket for each family, or -1. All links share it, because closing one takes several milliseconds. */
struct neighbour_sockets { int ipv4, ipv6; };

/* False: see errno. The caller closes them, also after a failure. */
bool open_neighbour_sockets(struct targets targets, struct neighbour_sockets *sockets);
void close_neighbour_sockets(struct neighbour_sockets sockets);

struct probe {
  enum { PROBE_UNANSWERED, PROBE_ANSWERED, PROBE_FAILED /* see errno */ } result;
  const struct target *target; /* that was answered, or failed */
  unsigned char mac[MAC_SIZE]; /* of the host that answered */
};

/* Asks for all addresses at once, three times within `nanos`, until a host says that it has one of them. */
struct probe probe_targets(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos);

/* Repeats that probe while it is answered, with doubling pauses and at most `repeats` further requests. */
struct probe probe_until_unanswered(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos,
    size_t repeats);

/* Like probe_targets, but an answer that a switch gives from its table does not count. If there is any
   answer, this takes up to four times `nanos`. */
struct probe probe_for_owner(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos);

/* Asks once for addresses that one host has, and counts as answered only if a second host does too. `holder`
   is another IPv4 address of the first one, or has family 0. `other` gets the second of the two answers. */
struct probe probe_for_rival(struct neighbour_sockets sockets, struct targets targets, uint64_t nanos,
    const struct ip *holder, struct probe *other);

/* The MAC address of the host that answered, as text. */
enum { MAC_TEXT_SIZE = 3 * MAC_SIZE };
const char *answering_mac(const struct probe *probe, char text[MAC_TEXT_SIZE]);

/* Sends a gratuitous ARP or an unsolicited neighbour advertisement. False: see errno. */
bool announce_target(struct neighbour_sockets sockets, const struct target *target);

#endif
