/*
 * The guard's loop. Reading order: keep_guard, watch (one cell), then takedown.c, emergency.c and armed.c.
 */
#ifndef KOI_WATCH_LOOP_H
#define KOI_WATCH_LOOP_H

#include <stdbool.h>

extern bool last_resort; /* reboot when a demotion cannot be confirmed */

int keep_guard(const char *folder);

#endif
