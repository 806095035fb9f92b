/*
 * Has a process that stays carry out a script's action, so that no runtime starts for each call.
 */
#ifndef KOI_SERVICE_RESIDENT_H
#define KOI_SERVICE_RESIDENT_H

/* Returns the action's exit code. Without a resident process it becomes `PROGRAM ACTION`. */
int call_resident(const char *key, char *program, char *action);

#endif
