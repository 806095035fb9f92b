/*
 * The guard: what is handed over for an epoch (README, RUN_DIR/arm.N), and the daemon's requests.
 */
#ifndef KOI_WATCH_ARMED_H
#define KOI_WATCH_ARMED_H

#include "takedown.h"

enum {
  ARM_BYTES = 4 * 1024 * 1024,
  SERVICES = 4096,
  COMMAND = 32, /* bytes before what is as in a launch */
  TARGET = 24,  /* bytes before a datagram */
};

extern struct watch watches[CELLS];

extern struct moment at;        /* the loop's clock */
extern uint64_t wake;           /* sleep no longer */
extern bool peer_lost;          /* the other guard is dead or late */

struct cell *cell_of(const struct watch *w);
struct seat seat_of(const struct watch *w, enum tree t);
void want(uint64_t nanos);
void say(char kind, const struct watch *w, const void *body, size_t length);

/* The record at *p, a frame; moves behind it. NULL: the end. */
unsigned char *record(const struct watch *w, size_t *p, uint32_t *length);

void forget(struct watch *w);
void arm_and_say(struct watch *w, uint64_t epoch, bool again);
void disarm(struct watch *w);
bool serve_guard(char kind, uint64_t id, unsigned char *body, size_t length);

#endif
