#define _GNU_SOURCE
#include "resets.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "../common/base.h"

enum {
  BURST = 50, /* connections, with two segments each */
  BURST_PAUSE_MS = 5,
  ROUNDS = 8,
  FIRST_REPEAT_MS = 200, /* after the second announcement of the address; the interval doubles */
  MOST_RESETS = 500 * 1000,
};

struct reset {
  struct connection connection;
  uint32_t round;
  uint64_t owner, due;
};

/* A pass goes through the queue once, and serves what was due when it began. */
static struct reset *queue;
static size_t count, capacity, cursor, pass_end;
static uint64_t pass_time, first_due = UINT64_MAX, next_burst;

void add_reset(uint64_t owner, const struct connection *connection) {
  if (count == MOST_RESETS) return;
  if (count == capacity) {
    capacity = 2 * capacity + BURST;
    queue = realloc(queue, capacity * sizeof *queue);
    if (queue == NULL) die("allocate memory");
  }
  queue[count++] = (struct reset){.connection = *connection, .owner = owner};
  first_due = 0;
}

void cancel_resets(uint64_t owner) {
  for (size_t i = 0; i < count; i++) {
    if (queue[i].owner == owner) queue[i].round = ROUNDS;
  }
}

uint64_t next_resets(void) { return cursor < pass_end || first_due < next_burst ? next_burst : first_due; }

static int compare_resets(const void *first, const void *second) {
  const struct reset *a = first, *b = second;
  int order = memcmp(&a->connection, &b->connection, sizeof a->connection);
  return order != 0 ? order : (int) a->round - (int) b->round;
}

/* Drops what is finished, and what several lists have named. */
static void begin_pass(uint64_t time) {
  if (count > 0) qsort(queue, count, sizeof *queue, compare_resets);
  size_t kept = 0;
  for (size_t i = 0; i < count; i++) {
    const struct connection *next = &queue[i].connection;
    bool repeated = kept > 0 && memcmp(&queue[kept - 1].connection, next, sizeof *next) == 0;
    if (!repeated && queue[i].round < ROUNDS) queue[kept++] = queue[i];
  }
  count = pass_end = kept;
  cursor = 0;
  pass_time = time;
  first_due = UINT64_MAX;
  if (count == 0) {
    free(queue);
    queue = NULL;
    capacity = 0;
  }
}

/* The socket is not kept, because a raw socket gets a copy of all that arrives for its address. */
struct sender { const struct address *source; int file; };

/* A client on this node can keep its cached IPv6 route, and then answers the tickle to the former master.
   A kernel that cannot abort sockets leaves it to the tickles. */
static void abort_own_client(const struct addresses *held, const struct connection *served) {
  if (find_address(held, &served->peer, false) == NULL) return;
  abort_socket(&(struct connection){served->peer, served->local, served->peer_port, served->local_port});
}

/* A client that cannot be reached is no failure of this node. EPERM comes from its own firewall. */
static bool send_reset(struct sender *sender, const struct addresses *held, const struct reset *reset) {
  const struct address *source = find_address(held, &reset->connection.local, true);
  if (source == NULL || has_open_socket(&reset->connection, source->link)) return true;
  if (reset->round > 0) abort_own_client(held, &reset->connection);
  if (source != sender->source || sender->file < 0) {
    if (sender->file >= 0) close(sender->file);
    *sender = (struct sender){source, open_tickle_socket(&source->ip)};
    if (sender->file < 0) return errno == EADDRNOTAVAIL;
  }
  /* A number that happens to be in the client's window gets no answer, so each round has another. */
  uint32_t sequence = reset->round * (UINT32_MAX / ROUNDS);
  return tickle(sender->file, &reset->connection, source->link, sequence) || errno != EPERM;
}

bool send_resets(uint64_t time) {
  if (cursor == pass_end) begin_pass(time);
  next_burst = time + BURST_PAUSE_MS * MILLI;
  struct addresses held = {0};
  int error = list_addresses(AF_UNSPEC, &held) ? 0 : errno;
  struct sender sender = {.file = -1};
  for (int sent = 0; cursor < pass_end && sent < BURST; cursor++) {
    struct reset *reset = &queue[cursor];
    if (reset->round < ROUNDS && reset->due <= pass_time) {
      if (!send_reset(&sender, &held, reset)) error = errno;
      reset->due = pass_time + (FIRST_REPEAT_MS * MILLI << reset->round++);
      sent++;
    }
    if (reset->due < first_due) first_due = reset->due;
  }
  if (sender.file >= 0) close(sender.file);
  free(held.items);
  errno = error;
  return error == 0;
}
