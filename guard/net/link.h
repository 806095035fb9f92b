/*
 * Network interfaces. Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_LINK_H
#define KOI_NET_LINK_H

#include <stdbool.h>
#include <stdint.h>

enum { LINK_NAME_SIZE = 16, MAC_SIZE = 6 };
enum { RETRY_MS = 50 };
enum { LINK_POLL_MS = 250 }; /* the kernel may hold back the news of a lost carrier for a second */

struct link {
  int index;
  char name[LINK_NAME_SIZE];
  unsigned char mac[MAC_SIZE];
  bool enabled;        /* `ip link set up` */
  bool up;             /* enabled, and with a carrier */
  bool has_neighbours; /* Ethernet with ARP and neighbour discovery */
  bool is_loopback;
  bool forwards_ipv6, promotes_secondaries;
};

/* ENODEV: there is no such interface. */
bool read_link(int index, struct link *link);
bool find_link(const char *name, struct link *link);

/* net.ipv4.conf.NAME.promote_secondaries; by netlink, because /proc/sys is often mounted read-only. */
bool set_promote_secondaries(int index, bool on);

/* Until when a step that begins now waits for a link that is down, by CLOCK_MONOTONIC. */
uint64_t link_deadline(void);

/* Sleeps for a moment. False: the deadline has passed. */
bool await_retry(uint64_t deadline);

#endif
