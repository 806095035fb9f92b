/*
 * Shares the time of a persistent timer's last run with the group's other nodes, through the daemon.
 */
#ifndef KOI_SERVICE_TIMER_STAMPS_H
#define KOI_SERVICE_TIMER_STAMPS_H

#include "../common/systemctl.h"

/* Advances the stamps of the stopped timers to those in KOI_TIMER_STAMPS, and prints all stamps. Without that
   variable it does nothing. */
void exchange_stamps(const struct units *units, bool starting);

#endif
