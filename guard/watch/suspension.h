/*
 * When a guard suspends a group, and when it ends a suspended one (SAFETY S2, S3, S5).
 */
#ifndef KOI_WATCH_SUSPENSION_H
#define KOI_WATCH_SUSPENSION_H

#include "takedown.h"

/* How long after W a suspended group is kept, and how long its end may then take. */
#define SUSPENSION_LIMIT (30 * SECOND)

/* Sets the loop's clock, and notes if this guard has stood still since it last did. */
void read_loop_clock(void);

/* Begins a suspension if one is due. Returns false if the group runs; else sets whether a cut is due. */
bool follow_suspension(struct watch *w, bool daemon_gone, bool *cut_due);

/* Whether the state is suspending or resuming. */
bool needs_freezer(const struct watch *w);

/* The owner's part of these states. */
void run_freezer(struct watch *w);

/* Returns false if this process was no freezer. */
bool end_freezer(pid_t pid, int status);

/* Whether a suspension is confirmed, so that nothing of the epoch can run. */
bool is_suspended(const struct watch *w);

/* Since t0: when a cut that is not confirmed counts as UNCONFIRMED. */
uint64_t cut_deadline(const struct watch *w);

#endif
