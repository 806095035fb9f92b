/*
 * The files in /run/koi-units that let systemd start a unit despite koi's drop-in (UnitBlock.java).
 */
#ifndef KOI_COMMON_PERMITS_H
#define KOI_COMMON_PERMITS_H

#include <stdbool.h>

/* With a group, all of that group's units may start, since one may require another. NULL: only this unit.
   A failure is printed, and the start then fails if the unit is blocked. */
void permit_unit(const char *unit, const char *group);

/* Removes what permit_unit has written for this unit, with any group. */
void revoke_unit(const char *unit);

/* Also removes the permits of its group's other units, each of which would let it start. */
void revoke_group_of(const char *unit);

#endif
