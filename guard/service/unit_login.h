/*
 * Passes DATABASE_URL and DATABASE_CA_FILE to a unit, in a file that only root and systemd can read.
 */
#ifndef KOI_SERVICE_UNIT_LOGIN_H
#define KOI_SERVICE_UNIT_LOGIN_H

#include <stdbool.h>

/* Whether the daemon has given this action a login. */
bool has_login(void);

/* Replaces the unit's file, or removes it if there is no login. A failure is printed. */
bool write_login(const char *unit);

#endif
