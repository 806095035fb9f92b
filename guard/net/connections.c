#define _GNU_SOURCE
#include "connections.h"

#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "../common/frames.h"
#include "resets.h"

enum { PAGES = 128, PAGE_BYTES = 16 * 1024, MOST_CONNECTIONS = 20 * 1000, MOST_ENTRY_BYTES = 37 };

/* The kernel walks its whole table for each listing. The rest of the promised 2 s is for the transfer. */
enum { LISTING_MS = 1500 };

/* A connection always has the same page, so a receiver that lacks some pages loses no other connection. */
struct page {
  unsigned char *entries;
  size_t size, capacity;
  uint64_t digest, sent_digest; /* sums of hashes, because the kernel's order varies */
};

struct list {
  struct list *next;
  uint64_t id;
  bool is_final, overflowed;
  size_t connections, address_count;
  struct page pages[PAGES];
  struct ip addresses[];
};

static struct list *lists;
static uint64_t next_listing;
static struct addresses present; /* during a listing that has a final list */

static void say(char kind, uint64_t id, const void *body, size_t length) {
  while (room() < HEADER + length) flush();
  put(kind, id, body, length);
}

enum task { LISTING, RESETTING, ABORTING, TASKS };

/* Reports errno, unless the task has last failed for the same reason. */
static void warn(enum task task) {
  static const char *const actions[TASKS] = {"list the connections (kernel module tcp_diag)",
      "send the resets (CAP_NET_RAW, or an outgoing firewall rule)",
      "end this node's connections to itself (kernel option INET_DIAG_DESTROY)"};
  static int reported[TASKS];
  if (reported[task] == errno) return;
  reported[task] = errno;
  char text[256];
  snprintf(text, sizeof text, "cannot %s: %s", actions[task], strerror(errno));
  say('W', 0, text, strlen(text));
}

static size_t write_entry(const struct connection *connection, unsigned char *entry) {
  size_t size = ip_size(&connection->local);
  entry[0] = (unsigned char) size;
  memcpy(entry + 1, &connection->local_port, 2);
  memcpy(entry + 3, &connection->peer_port, 2);
  memcpy(entry + 5, connection->local.bytes, size);
  memcpy(entry + 5 + size, connection->peer.bytes, size);
  return 5 + 2 * size;
}

/* Returns the entry's length, or 0 if there is none. */
static size_t read_entry(const unsigned char *entry, size_t left, struct connection *connection) {
  size_t size = left > 0 ? entry[0] : 0;
  if ((size != 4 && size != 16) || left < 5 + 2 * size) return 0;
  int family = size == 4 ? AF_INET : AF_INET6;
  *connection = (struct connection){.local.family = family, .peer.family = family};
  memcpy(&connection->local_port, entry + 1, 2);
  memcpy(&connection->peer_port, entry + 3, 2);
  memcpy(connection->local.bytes, entry + 5, size);
  memcpy(connection->peer.bytes, entry + 5 + size, size);
  return 5 + 2 * size;
}

static uint64_t hash_of(const unsigned char *bytes, size_t size) {
  uint64_t hash = 0;
  for (size_t i = 0; i < size; i++) {
    hash = (hash ^ bytes[i]) * UINT64_C(0x9e3779b97f4a7c15);
    hash ^= hash >> 32;
  }
  return hash;
}

static bool has_address(const struct list *list, const struct ip *ip) {
  for (size_t i = 0; i < list->address_count; i++) {
    if (memcmp(&list->addresses[i], ip, sizeof *ip) == 0) return true;
  }
  return false;
}

static void add_to_list(struct list *list, const struct connection *connection) {
  unsigned char entry[MOST_ENTRY_BYTES];
  size_t size = write_entry(connection, entry);
  uint64_t hash = hash_of(entry, size);
  struct page *page = &list->pages[hash % PAGES];
  if (++list->connections > MOST_CONNECTIONS || page->size + size > PAGE_BYTES) {
    if (!list->overflowed) say('O', list->id, NULL, 0);
    list->overflowed = true;
    return;
  }
  if (page->size + size > page->capacity) {
    page->capacity = 2 * page->size + size;
    page->entries = realloc(page->entries, page->capacity);
    if (page->entries == NULL) die("allocate memory");
  }
  memcpy(page->entries + page->size, entry, size);
  page->size += size;
  page->digest += hash;
}

/* No other node can reach a client on this node that has the virtual IP as its own address. */
static void visit_connection(const struct connection *connection) {
  const struct ip *local = &connection->local;
  for (struct list *list = lists; list != NULL; list = list->next) {
    if (!has_address(list, local)) continue;
    if (!has_address(list, &connection->peer)) {
      add_to_list(list, connection);
    } else if (list->is_final && find_address(&present, local, true) == NULL
        && find_address(&present, local, false) == NULL && !abort_socket(connection)) {
      warn(ABORTING);
    }
  }
}

static void send_changed_pages(struct list *list) {
  static unsigned char body[1 + PAGE_BYTES];
  for (int i = 0; i < PAGES; i++) {
    struct page *page = &list->pages[i];
    if (page->digest == page->sent_digest) continue;
    page->sent_digest = page->digest;
    body[0] = (unsigned char) i;
    if (page->size > 0) memcpy(body + 1, page->entries, page->size);
    say('P', list->id, body, 1 + page->size);
  }
}

/* Returns the pointer to the list, or that at the end of the chain. */
static struct list **find_list(uint64_t id) {
  struct list **at = &lists;
  while (*at != NULL && (*at)->id != id) at = &(*at)->next;
  return at;
}

static void remove_list(struct list **at) {
  struct list *list = *at;
  *at = list->next;
  cancel_resets(list->id);
  for (int i = 0; i < PAGES; i++) free(list->pages[i].entries);
  free(list);
}

static void update_lists(void) {
  bool ipv4 = false, any_final = false;
  for (struct list *list = lists; list != NULL; list = list->next) {
    list->connections = 0;
    any_final |= list->is_final;
    for (int i = 0; i < PAGES; i++) list->pages[i].digest = list->pages[i].size = 0;
    for (size_t i = 0; i < list->address_count; i++) ipv4 |= list->addresses[i].family == AF_INET;
  }
  if ((any_final && !list_addresses(AF_UNSPEC, &present)) || !list_connections(ipv4, visit_connection)) {
    warn(LISTING);
    return;
  }
  for (struct list **at = &lists; *at != NULL;) {
    send_changed_pages(*at);
    if ((*at)->is_final) remove_list(at);
    else at = &(*at)->next;
  }
}

/* Each address ends with a zero byte. */
static bool add_list(uint64_t id, bool is_final, const char *text, size_t length) {
  if (length == 0 || text[length - 1] != 0) return false;
  size_t count = 0;
  for (size_t i = 0; i < length; i++) count += text[i] == 0;
  struct list *list = new_array(1, sizeof *list + count * sizeof(struct ip));
  *list = (struct list){.next = lists, .id = id, .is_final = is_final, .address_count = count};
  lists = list;
  for (size_t i = 0; i < count; i++, text += strlen(text) + 1) {
    if (!parse_ip(text, &list->addresses[i])) return false;
  }
  next_listing = 0;
  return true;
}

static bool serve_request(char kind, uint64_t id, unsigned char *body, size_t length) {
  struct list **at = find_list(id);
  if (kind == 'T' || kind == 'F') return *at == NULL && add_list(id, kind == 'F', (char *) body, length);
  if (kind == 'S' && *at != NULL) remove_list(at);
  if (kind == 'R' && *at != NULL) {
    struct connection connection;
    for (size_t size; (size = read_entry(body, length, &connection)) > 0; body += size, length -= size) {
      if (has_address(*at, &connection.local)) add_reset(id, &connection);
    }
  }
  return kind == 'S' || kind == 'R';
}

int serve_connections(void) {
  /* The terminal's Ctrl-C is for the daemon, and so is its real-time priority. */
  if (setsid() < 0 && errno != EPERM) die("make a session");
  if (sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0}) < 0 && errno != EPERM) {
    die("use normal priority");
  }
  while (!in_closed) {
    uint64_t time = read_clock(CLOCK_MONOTONIC);
    if (next_resets() <= time && !send_resets(time)) warn(RESETTING);
    if (lists != NULL && next_listing <= time) {
      next_listing = time + LISTING_MS * MILLI;
      update_lists();
    }
    while (out_length > 0) flush();
    uint64_t due = lists != NULL && next_listing < next_resets() ? next_listing : next_resets();
    time = read_clock(CLOCK_MONOTONIC);
    int millis = due == UINT64_MAX ? -1 : due <= time ? 0 : (int) ((due - time) / MILLI + 1);
    struct pollfd input = {STDIN_FILENO, POLLIN, 0};
    if (poll(&input, 1, millis) < 0 && errno != EINTR) die("wait for requests");
    hear(&input);
    serve(serve_request);
  }
  return 0;
}
