/*
 * The slice by which a unit with `suspend true` is frozen (SAFETY S8). Each function takes the unit's name.
 */
#ifndef KOI_COMMON_SLICES_H
#define KOI_COMMON_SLICES_H

#include "base.h"

/* Both are valid until the next call. UnitBlock.java makes the same name. */
const char *slice_name(const char *unit);
const char *slice_path(const char *unit, const char *file);

/* Whether its cgroup.freeze is set, and whether its cgroup.events has this line. */
bool is_slice_frozen(const char *unit);
bool slice_reports(const char *unit, const char *event);

/* Whether this process can make a file read-only for systemd. */
bool can_protect_slices(void);

/* Afterwards systemd cannot thaw it. */
bool freeze_slice(const char *unit);
bool thaw_slice(const char *unit);
void kill_slice(const char *unit);

/* If the slice is frozen: stops its units without letting them run, and thaws it. Returns 0, or the exit code
   for a slice that stays frozen. */
int end_frozen_slice(const char *unit);

/* Waits until no earlier end_frozen_slice can thaw it any more. */
void await_late_thaws(const char *unit);

#endif
