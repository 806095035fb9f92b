#define _GNU_SOURCE
#include "netlink.h"

#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { MOST_CHANGES_AT_ONCE = 1000 }; /* so that a busy routing daemon does not keep a watcher from looking */

void start_request(struct request *request, int type, int flags, const void *body, size_t size) {
  memset(request, 0, sizeof *request);
  request->head.nlmsg_len = (__u32) NLMSG_SPACE(size);
  request->head.nlmsg_type = (__u16) type;
  request->head.nlmsg_flags = (__u16) (NLM_F_REQUEST | NLM_F_ACK | flags);
  memcpy(request->body, body, size);
}

struct rtattr *add_attribute(struct request *request, int type, const void *value, size_t size) {
  char *end = request->body + request->head.nlmsg_len - NLMSG_HDRLEN;
  struct rtattr head = {.rta_len = (__u16) RTA_LENGTH(size), .rta_type = (__u16) type};
  memcpy(end, &head, sizeof head);
  if (size > 0) memcpy(end + sizeof head, value, size);
  request->head.nlmsg_len += (__u32) RTA_SPACE(size);
  return (struct rtattr *) end;
}

void end_nest(const struct request *request, struct rtattr *nest) {
  nest->rta_len = (__u16) ((const char *) request + request->head.nlmsg_len - (const char *) nest);
}

/* Returns 0 or an errno. A dump ends with NLMSG_DONE, anything else with NLMSG_ERROR; both carry a code. */
static int read_replies(int file, size_t most, void (*receive)(const struct nlmsghdr *, void *), void *to) {
  _Alignas(struct nlmsghdr) char bytes[32 * 1024];
  bool interrupted = false;
  for (size_t count = 0;;) {
    ssize_t left = recv(file, bytes, sizeof bytes, MSG_TRUNC);
    if (left < 0) return errno;
    if (left == 0 || left > (ssize_t) sizeof bytes) return EMSGSIZE;
    for (struct nlmsghdr *reply = (void *) bytes; NLMSG_OK(reply, left); reply = NLMSG_NEXT(reply, left)) {
      interrupted |= (reply->nlmsg_flags & NLM_F_DUMP_INTR) != 0;
      if (reply->nlmsg_type == NLMSG_DONE || reply->nlmsg_type == NLMSG_ERROR) {
        return interrupted ? EAGAIN : -*(const int *) NLMSG_DATA(reply);
      }
      if (most != 0 && ++count > most) return E2BIG;
      if (receive != NULL) receive(reply, to);
    }
  }
}

bool send_request(const struct request *request, void (*receive)(const struct nlmsghdr *, void *), void *to) {
  int file = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, request->protocol);
  if (file < 0) return false;
  /* If this fails the dump is only longer: the receivers filter too. */
  if (request->filters) setsockopt(file, SOL_NETLINK, NETLINK_GET_STRICT_CHK, &(int){1}, sizeof(int));
  bool sent = send(file, request, request->head.nlmsg_len, 0) >= 0;
  int error = sent ? read_replies(file, request->most_replies, receive, to) : errno;
  close(file);
  errno = error;
  return error == 0;
}

struct attribute attributes_of(const struct nlmsghdr *reply, size_t fixed) {
  size_t start = NLMSG_SPACE(fixed);
  if (reply->nlmsg_len < start) return (struct attribute){NULL, 0};
  return (struct attribute){(const char *) reply + start, reply->nlmsg_len - start};
}

struct attribute find_attribute(struct attribute list, int type) {
  int left = (int) list.size;
  for (const struct rtattr *a = (const void *) list.value; RTA_OK(a, left); a = RTA_NEXT(a, left)) {
    if ((a->rta_type & NLA_TYPE_MASK) == type) return (struct attribute){RTA_DATA(a), RTA_PAYLOAD(a)};
  }
  return (struct attribute){NULL, 0};
}

bool read_attribute(struct attribute attribute, size_t offset, void *to, size_t size) {
  if (attribute.value == NULL || attribute.size < offset + size) return false;
  memcpy(to, attribute.value + offset, size);
  return true;
}

int subscribe_to_changes(bool routes) {
  struct sockaddr_nl groups = {
      .nl_family = AF_NETLINK, .nl_groups = RTMGRP_LINK | RTMGRP_IPV4_IFADDR | RTMGRP_IPV6_IFADDR};
  if (routes) groups.nl_groups |= RTMGRP_IPV4_ROUTE | RTMGRP_IPV6_ROUTE;
  int file = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, NETLINK_ROUTE);
  if (file < 0 || bind(file, (struct sockaddr *) &groups, sizeof groups) == 0) return file;
  close(file);
  return -1;
}

/* The caller reads the present state instead of what changed, so an overflow (ENOBUFS) loses nothing. */
bool await_change(int changes, int protocol, int millis) {
  if (poll(&(struct pollfd){changes, POLLIN, 0}, 1, millis) == 0) return false;
  bool changed = false;
  struct { struct nlmsghdr head; struct rtmsg route; } start = {0};
  for (int i = 0; i < MOST_CHANGES_AT_ONCE; i++) {
    if (recv(changes, &start, sizeof start, 0) < 0) return changed || errno != EAGAIN;
    bool is_route = start.head.nlmsg_type == RTM_NEWROUTE || start.head.nlmsg_type == RTM_DELROUTE;
    changed |= !is_route || start.route.rtm_protocol == protocol;
  }
  return changed;
}
