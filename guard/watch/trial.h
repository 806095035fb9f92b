/*
 * A guard's trial of what arming and a demotion need. It touches no cell, tree or device.
 */
#ifndef KOI_WATCH_TRIAL_H
#define KOI_WATCH_TRIAL_H

#include <stdbool.h>
#include <sys/types.h>

/* The answer is a frame `T`. A request is ignored while the child of the one before lives. */
void begin_trial(void);

/* False: that child was not the trial's. */
bool end_trial(pid_t pid, int status);

#endif
