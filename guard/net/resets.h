/*
 * The lost connections whose clients are still to be told, in rounds and at a bounded rate (SAFETY R10).
 */
#ifndef KOI_NET_RESETS_H
#define KOI_NET_RESETS_H

#include "tcp.h"

/* Begins the rounds for a connection, or begins them again. `owner` is a name for cancel_resets. */
void add_reset(uint64_t owner, const struct connection *connection);
void cancel_resets(uint64_t owner);

/* When send_resets is due, on CLOCK_MONOTONIC; UINT64_MAX: never. */
uint64_t next_resets(void);

/* Sends one burst. False: this node may not send, and errno says why. */
bool send_resets(uint64_t time);

#endif
