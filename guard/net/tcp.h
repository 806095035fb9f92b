/*
 * This node's TCP sockets, and the segments that make a client find out that its connection is lost.
 * Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_TCP_H
#define KOI_NET_TCP_H

#include <stdint.h>

#include "address.h"

/* IPv4-mapped addresses count as IPv4. The ports are big endian. It has no padding, so memcmp works. */
struct connection {
  struct ip local, peer;
  uint16_t local_port, peer_port;
};

/* Visits the connections whose peer may still wait for this node. */
bool list_connections(bool with_ipv4, void (*visit)(const struct connection *));

/* Whether a socket of this node serves the connection, which arrives on this link. */
bool has_open_socket(const struct connection *connection, int link);

/* Gives the program that owns this end of the connection an error. */
bool abort_socket(const struct connection *connection);

/* Returns a raw socket that sends from this address, or -1. */
int open_tickle_socket(const struct ip *from);

/* Makes the peer send an ACK, which this node's kernel answers with a reset (README). */
bool tickle(int file, const struct connection *connection, int link, uint32_t sequence);

#endif
