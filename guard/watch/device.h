/*
 * The guard: the watchdog device (SAFETY G5).
 */
#ifndef KOI_WATCH_DEVICE_H
#define KOI_WATCH_DEVICE_H

#include <stdbool.h>

extern const char *device_path; /* NULL: none is configured */

/* Once for each reason. */
void complain(const char *trouble);

void feed(void);

/* Whether this guard stays after a clean stop, to feed the device. The daemon may stop right after it has
   confirmed a demotion, before the device could be taken back. */
bool stays_for_device(void);

/* Gives the machine up to ten minutes to unmount and power off. False, and nothing changes, while a demotion
   is unconfirmed. */
bool prepare_device_for_shutdown(void);

/* Before the guard exits. While a demotion is unconfirmed the holder stays, and the reset comes in time. */
void leave_device(void);

#endif
