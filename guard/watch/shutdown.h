/*
 * The guard: the end of the machine.
 */
#ifndef KOI_WATCH_SHUTDOWN_H
#define KOI_WATCH_SHUTDOWN_H

#include <stdbool.h>

/* Whether systemd has stopped all units, and waits for the remaining processes before it unmounts. No daemon
   starts after that. SIGTERM alone does not tell: leaving on `systemctl kill` would cause a reset. */
bool is_final_shutdown(void);

#endif
