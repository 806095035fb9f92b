/*
 * Ends a systemd unit, with what would start it again and with every process in its cgroup.
 */
#ifndef KOI_NET_UNIT_H
#define KOI_NET_UNIT_H

#include "../common/base.h"

/* Returns 0 when all of it is gone. With `cut`, its processes are killed well within `time` (nanoseconds),
   also if systemd does not answer. */
int remove_unit(const char *name, bool cut, uint64_t time);

#endif
