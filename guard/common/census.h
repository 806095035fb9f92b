/*
 * Shares one scan of /proc among the groups that end at the same time. A scan takes milliseconds, and one for
 * each of 255 groups would take longer than their leases allow.
 *
 * A round is one turn of the caller's loop. Its first questions get a scan of their own, as with one group.
 */
#ifndef KOI_COMMON_CENSUS_H
#define KOI_COMMON_CENSUS_H

#include "board.h"

void begin_round(void);

/* As `inhabited`. `closed`: since before this round, nobody else can begin a process there. Otherwise a
   shared scan may be too old, and the answer is "inhabited" until the next round. */
bool inhabited_in_round(const struct seat *s, bool cut, bool closed);

/* A process is about to start for this cell, so the census of this round misses it. */
void note_fork(const struct cell *c);

#endif
