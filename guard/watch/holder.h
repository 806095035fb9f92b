/*
 * The holder: `koi-guard hold RUN_DIR`, a process that only keeps the watchdog device open.
 *
 * The kernel feeds a nowayout device when its last descriptor is closed. A guard that exits or is killed
 * while a demotion is unconfirmed would thus delay the reset by a whole timeout, past the end of the lease.
 * The holder shares the guard's open file and outlives it. Only a guard that may feed the device ends it.
 */
#ifndef KOI_WATCH_HOLDER_H
#define KOI_WATCH_HOLDER_H

#include "../common/base.h"

extern pid_t holder; /* our own; 0: none */

/* The device is standard input. Signals are still blocked, as in the guard. */
int hold(void);

/* Starts the holder if there is none. False: it could not be started. */
bool ensure_holder(int file);

void stop_holder(void);

/* Kills this run folder's holders whose guard is gone. They are found by their command line, because the run
   folder may have been emptied since. */
void kill_orphaned_holders(void);

#endif
