/*
 * The last resort: restarts the machine when a demotion cannot be confirmed (SAFETY G5).
 *
 * reboot(2) first runs the reboot notifiers, which can stop the watchdog, and then shuts devices down, which
 * can hang. SysRq `b` does neither, and writing it to /proc/sysrq-trigger does not depend on kernel.sysrq.
 */
#ifndef KOI_WATCH_REBOOT_H
#define KOI_WATCH_REBOOT_H

void reboot_now(void);

#endif
