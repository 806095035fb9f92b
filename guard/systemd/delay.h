/*
 * `koi-guard delay-stop PID UNIT`: the process of a transient unit that is ordered after UNIT. At shutdown
 * systemd stops it first, and UNIT only after it has exited: when koinode (PID) ends or asks for the stop.
 */
#ifndef KOI_SYSTEMD_DELAY_H
#define KOI_SYSTEMD_DELAY_H

int delay_stop(const char *daemon, const char *unit);

#endif
