/*
 * A folder for the timers of a service's checks. It is beside the run folder, and so not on a disk that a
 * check judges.
 */
#ifndef KOI_SERVICE_TIMERS_H
#define KOI_SERVICE_TIMERS_H

#include <sys/types.h>

/* Sets KOI_TIMERS to a folder of this user below KOI_TIMER_FOLDERS, if that can be made. */
void provide_timer_folder(uid_t uid, gid_t gid);

#endif
