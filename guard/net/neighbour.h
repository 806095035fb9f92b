/*
 * ARP (RFC 5227) and IPv6 neighbour discovery (RFC 4861, 4862) on an Ethernet link, through a packet socket.
 */
#ifndef KOI_NET_NEIGHBOUR_H
#define KOI_NET_NEIGHBOUR_H

#include <stdint.h>

#include "ip.h"
#include "link.h"

/* A socket for the functions below, or -1 with errno. Closing it takes the kernel several milliseconds. */
int open_neighbour_socket(const struct link *link, const struct ip *ip);

/* Asks whether another host has the address. */
enum probe { PROBE_FREE, PROBE_IN_USE /* by `mac` */, PROBE_FAILED /* see errno */ };
enum probe probe_address(int file, const struct link *link, const struct ip *ip, uint64_t nanos,
    unsigned char mac[MAC_SIZE]);

/* Sends a gratuitous ARP or an unsolicited neighbour advertisement. False: see errno. */
bool announce_address(int file, const struct link *link, const struct ip *ip);

#endif
