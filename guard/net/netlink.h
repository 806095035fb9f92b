/*
 * Requests to the kernel's routing netlink. Every function that returns false leaves the cause in errno.
 */
#ifndef KOI_NET_NETLINK_H
#define KOI_NET_NETLINK_H

#include <linux/rtnetlink.h>
#include <stdbool.h>
#include <stddef.h>

struct request {
  struct nlmsghdr head;
  char body[240];
  int protocol;        /* NETLINK_ROUTE, which is 0, unless it is set */
  bool filters;        /* the kernel leaves out of a dump what differs from the fields of the request */
  size_t most_replies; /* with more, the request fails with E2BIG; 0: no limit */
};

void start_request(struct request *request, int type, int flags, const void *body, size_t size);

/* Returns the attribute. To nest the following ones in it, add it empty and call end_nest after them. */
struct rtattr *add_attribute(struct request *request, int type, const void *value, size_t size);
void end_nest(const struct request *request, struct rtattr *nest);

/* Passes each reply to `receive`, which may be NULL. EAGAIN: the table changed during a dump. */
bool send_request(const struct request *request, void (*receive)(const struct nlmsghdr *, void *), void *to);

/* The value of an attribute, or NULL with size 0. */
struct attribute { const char *value; size_t size; };

/* The attributes of a reply, which follow a fixed part of `fixed` bytes. */
struct attribute attributes_of(const struct nlmsghdr *reply, size_t fixed);
struct attribute find_attribute(struct attribute list, int type);

/* Copies `size` bytes from `offset`. False: the attribute is missing or too short. */
bool read_attribute(struct attribute attribute, size_t offset, void *to, size_t size);

/* A non-blocking socket that is readable when a link, an address or (`routes`) a route changes, or -1. */
int subscribe_to_changes(bool routes);

/* Waits on that socket. True: a link, an address or a route of this protocol may have changed. */
bool await_change(int changes, int protocol, int millis);

#endif
