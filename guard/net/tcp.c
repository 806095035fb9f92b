#define _GNU_SOURCE
#include "tcp.h"

#include <netinet/in.h>
#include <netinet/tcp.h>

#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <string.h>
#include <unistd.h>

#include "netlink.h"

enum {
  CLOSING_STATES = 1 << TCP_FIN_WAIT1 | 1 << TCP_CLOSING | 1 << TCP_LAST_ACK,
  /* In the other states the peer has acknowledged this node's FIN, or the handshake is not complete. */
  AWAITED_STATES = 1 << TCP_ESTABLISHED | 1 << TCP_CLOSE_WAIT | CLOSING_STATES,
  /* Segments for a client that does not answer ARP use the buffer for seconds, and must not fill it. */
  SEND_BUFFER = 16 * 1024 * 1024,
};

static struct ip ip_of(int family, const void *bytes) {
  static const unsigned char mapped[12] = {[10] = 0xff, [11] = 0xff};
  size_t skipped = family == AF_INET6 && memcmp(bytes, mapped, sizeof mapped) == 0 ? sizeof mapped : 0;
  struct ip ip = {.family = skipped > 0 ? AF_INET : family};
  memcpy(ip.bytes, (const char *) bytes + skipped, ip_size(&ip));
  return ip;
}

static bool ask_kernel(int type, int flags, struct inet_diag_req_v2 body,
    void (*receive)(const struct nlmsghdr *, void *), void *to) {
  struct request request;
  body.sdiag_protocol = IPPROTO_TCP;
  start_request(&request, type, flags, &body, sizeof body);
  request.protocol = NETLINK_SOCK_DIAG;
  return send_request(&request, receive, to);
}

static void visit_reply(const struct nlmsghdr *reply, void *to) {
  const struct inet_diag_msg *found = NLMSG_DATA(reply);
  void (**visit)(const struct connection *) = to;
  (*visit)(&(struct connection){ip_of(found->idiag_family, found->id.idiag_src),
      ip_of(found->idiag_family, found->id.idiag_dst), found->id.idiag_sport, found->id.idiag_dport});
}

static bool list_family(uint8_t family, void (*visit)(const struct connection *)) {
  struct inet_diag_req_v2 body = {.sdiag_family = family, .idiag_states = AWAITED_STATES};
  return ask_kernel(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, body, visit_reply, &visit);
}

/* A server that listens on :: has its IPv4 clients among the IPv6 sockets. */
bool list_connections(bool with_ipv4, void (*visit)(const struct connection *)) {
  return (!with_ipv4 || list_family(AF_INET, visit)) && list_family(AF_INET6, visit);
}

static struct inet_diag_req_v2 request_for(const struct connection *connection, int link) {
  struct inet_diag_req_v2 body = {.sdiag_family = (uint8_t) connection->local.family,
      .id = {.idiag_sport = connection->local_port, .idiag_dport = connection->peer_port,
          .idiag_if = (uint32_t) link, .idiag_cookie = {INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE}}};
  memcpy(body.id.idiag_src, connection->local.bytes, sizeof body.id.idiag_src);
  memcpy(body.id.idiag_dst, connection->peer.bytes, sizeof body.id.idiag_dst);
  return body;
}

static void copy_reply(const struct nlmsghdr *reply, void *to) {
  memcpy(to, NLMSG_DATA(reply), sizeof(struct inet_diag_msg));
}

/* Without a socket for the connection, the kernel answers with the one that listens on its port. */
static bool find_socket(struct inet_diag_req_v2 body, struct inet_diag_msg *found) {
  return ask_kernel(SOCK_DIAG_BY_FAMILY, 0, body, copy_reply, found) && found->idiag_state != TCP_LISTEN;
}

/* A socket that was closed while the address was away may give up before it tries its FIN again. The client's
   answer to a tickle makes it send that at once. */
bool has_open_socket(const struct connection *connection, int link) {
  struct inet_diag_msg found = {0};
  return find_socket(request_for(connection, link), &found) && (CLOSING_STATES >> found.idiag_state & 1) == 0;
}

/* The cookie keeps the kernel from closing the listener instead, if the connection ends meanwhile. */
bool abort_socket(const struct connection *connection) {
  struct inet_diag_req_v2 body = request_for(connection, 0);
  struct inet_diag_msg found = {0};
  if (!find_socket(body, &found)) return true;
  memcpy(body.id.idiag_cookie, found.id.idiag_cookie, sizeof body.id.idiag_cookie);
  return ask_kernel(SOCK_DESTROY, 0, body, NULL, NULL) || errno == ENOENT || errno == ESTALE;
}

union socket_address { struct sockaddr any; struct sockaddr_in four; struct sockaddr_in6 six; };

static union socket_address socket_address_of(const struct ip *ip, int link) {
  union socket_address address = {.six.sin6_family = (sa_family_t) ip->family};
  if (ip->family == AF_INET) memcpy(&address.four.sin_addr, ip->bytes, sizeof address.four.sin_addr);
  else memcpy(&address.six.sin6_addr, ip->bytes, sizeof address.six.sin6_addr);
  if (is_link_local(ip)) address.six.sin6_scope_id = (uint32_t) link;
  return address;
}

int open_tickle_socket(const struct ip *from) {
  int file = socket(from->family, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, IPPROTO_TCP);
  if (file < 0) return -1;
  /* In a user namespace this fails, and later rounds make up for what the smaller buffer drops. */
  setsockopt(file, SOL_SOCKET, SO_SNDBUFFORCE, &(int){SEND_BUFFER}, sizeof(int));
  union socket_address address = socket_address_of(from, 0);
  if (bind(file, &address.any, sizeof address) == 0) return file;
  close(file);
  return -1;
}

static uint32_t sum_of_words(const void *start, size_t size) {
  const unsigned char *bytes = start;
  uint32_t sum = 0;
  for (size_t i = 0; i < size; i += 2) sum += (uint32_t) bytes[i] << 8 | bytes[i + 1];
  return sum;
}

static bool send_segment(int file, const struct connection *to, int link, uint32_t sequence, uint8_t flags) {
  struct tcphdr segment = {.th_sport = to->local_port, .th_dport = to->peer_port, .th_seq = htonl(sequence),
      .th_off = sizeof segment / 4, .th_flags = flags, .th_win = htons(1024)};
  uint32_t sum = sum_of_words(to->local.bytes, 16) + sum_of_words(to->peer.bytes, 16) + IPPROTO_TCP
      + (uint32_t) sizeof segment + sum_of_words(&segment, sizeof segment);
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >> 16);
  segment.th_sum = htons((uint16_t) ~sum);
  union socket_address address = socket_address_of(&to->peer, link);
  return sendto(file, &segment, sizeof segment, 0, &address.any, sizeof address) >= 0;
}

bool tickle(int file, const struct connection *connection, int link, uint32_t sequence) {
  bool sent = send_segment(file, connection, link, sequence, TH_FIN | TH_ACK);
  return send_segment(file, connection, link, sequence, TH_SYN | TH_ACK) || sent;
}
