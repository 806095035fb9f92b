/*
 * The effects of the takedown state machine: starts and kills its scripts, empties trees, writes the cell.
 */
#ifndef KOI_WATCH_EMERGENCY_H
#define KOI_WATCH_EMERGENCY_H

#include "takedown.h"

uint64_t phase_of(const struct watch *w);
bool has_running_promote(const struct watch *w);

/* Kills who is left, and says whether anyone was. */
bool left_in(const struct watch *w, enum tree t);

bool move(const struct watch *w, uint64_t from, uint64_t to);
void kill_job(const struct job *j);

/* Starts the command `j->kind` in a tree. Returns its pid, or -1. */
pid_t start_job(const struct watch *w, struct job *j, enum tree tree);

void end_job(pid_t pid, int status);
void latch(const struct watch *w);

#endif
