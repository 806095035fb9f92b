/*
 * Whether freezing its slice ends all that a unit does (SAFETY S8).
 */
#ifndef KOI_SERVICE_UNIT_SUSPENSION_H
#define KOI_SERVICE_UNIT_SUSPENSION_H

#include "../common/systemctl.h"

/* For a check: prints KOI_FREEZABLE, or a notice that says why not. */
void report_freezable(const struct units *units);

/* koi-guard service suspendable UNIT: fails, and says why, if the unit's settings rule it out. */
int refuse_unsuspendable(const char *name);

#endif
