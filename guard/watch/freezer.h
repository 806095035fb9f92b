/*
 * The child of a guard that suspends or resumes a group (SAFETY S2 to S4).
 */
#ifndef KOI_WATCH_FREEZER_H
#define KOI_WATCH_FREEZER_H

#include "takedown.h"

/* Its exit codes. FREEZER_DONE also means that its state was over before it began. */
enum { FREEZER_DONE, FREEZER_NO_CGROUP, FREEZER_ADDRESS_LEFT, FREEZER_ESCAPED };

/* Starts the child for this value of the cell's word. Returns its pid, or -1. */
pid_t start_freezer(const struct watch *w, uint64_t suspension);

/* Whether a suspension of this group freezes a unit's slice. */
bool has_units(const struct watch *w);
void kill_slices(const struct watch *w);

/* For a group that is suspended with this value of the word. Returns whether there was one (SAFETY S8). */
bool kill_thawed_slices(const struct watch *w, uint64_t suspension);

#endif
