/*
 * koi-guard: the native processes beside a daemon; README.md has their promises, protocol and layouts.
 *   daemon    begins the daemon, ahead of all that could make it late, and becomes it
 *   launcher  begins the services' scripts, carries their output, tells how they end (launcher/)
 *   guard     two of them: what the lease demands when the daemon does not (SAFETY, Guard; watch/)
 *   hold      keeps the watchdog device open when its guard ends (watch/holder.c)
 *   package   runs a package's control script as a service (service/package.c)
 *   service   carries out an action of a service that has a type or a role (service/types.c)
 *   as        becomes a service's script, as the service's user (service/user.c)
 *   users     renews the copies of the users and groups that `as` reads (service/accounts.c)
 *   flush     writes files and folders to their disk (service/flush.c)
 *   exec      becomes the command of `koi exec`, in the tree of a promoted epoch (service/leased.c)
 *   resident  has a process that stays carry out a script's action (service/resident.c)
 *   remove    takes away what outlives the services' processes (net/remove.c)
 *   vip       adds, removes and watches virtual IPs and their routes (net/vip.c)
 *   connections  lists and resets the TCP connections of virtual IPs (net/connections.c)
 *   link      checks interfaces and a gateway (net/link_check.c)
 *   delay-stop  keeps a unit running at shutdown until koinode stops it (systemd/delay.c)
 *
 * Each of these folders uses common/ and none of the others.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/oom.h"
#include "common/scripts.h"
#include "launcher/launcher.h"
#include "net/connections.h"
#include "net/link_check.h"
#include "net/remove.h"
#include "net/vip.h"
#include "service/accounts.h"
#include "service/flush.h"
#include "service/leased.h"
#include "service/package.h"
#include "service/resident.h"
#include "service/types.h"
#include "service/user.h"
#include "systemd/delay.h"
#include "watch/device.h"
#include "watch/holder.h"
#include "watch/loop.h"

/* Becomes the daemon. Not allowed to go ahead, or not asked to: it runs as it is, and says so in its log. */
static int become_daemon(char **command) {
  const char *priority = getenv("KOI_PRIORITY");
  if (priority == NULL || strcmp(priority, "realtime") == 0) {
    if (sched_getscheduler(0) == SCHED_OTHER) go_ahead(2, 0); /* else others have decided */
  } else if (strcmp(priority, "normal") != 0) {
    fprintf(stderr, "koinode: KOI_PRIORITY is '%s': expected 'realtime' or 'normal'\n", priority);
    return 2;
  }
  protect_from_oom_killer();
  execv(command[0], command);
  fprintf(stderr, "koinode: cannot execute %s: %s\n", command[0], strerror(errno));
  return 1;
}

int main(int count, char **arguments) {
  const char *use = count > 2 ? arguments[1] : "";
  if (strcmp(use, "daemon") == 0) return become_daemon(arguments + 2);
  if (count == 3 && strcmp(use, "launcher") == 0) return live(arguments[2]);
  if (count == 3 && strcmp(use, "hold") == 0) return hold();
  if (count == 3 && strcmp(use, "connections") == 0) return serve_connections();
  if (strcmp(use, "remove") == 0) return remove_leftovers(count - 2, arguments + 2);
  if (count > 3 && strcmp(use, "vip") == 0) return run_vip(arguments[2], count - 3, arguments + 3);
  if (count > 3 && strcmp(use, "link") == 0) return run_link_check(arguments[2], count - 3, arguments + 3);
  if (count > 3 && strcmp(use, "package") == 0) return adapt_package(count - 2, arguments + 2);
  if (count > 3 && strcmp(use, "service") == 0) return adapt_service(count - 2, arguments + 2);
  if (count > 3 && strcmp(use, "as") == 0) drop_oom_protection(), exec_as(arguments[2], arguments + 3);
  if (count == 3 && strcmp(use, "users") == 0) return refresh_accounts(arguments[2]);
  if (strcmp(use, "flush") == 0) return flush_paths(arguments + 2);
  if (count == 4 && strcmp(use, "delay-stop") == 0) return delay_stop(arguments[2], arguments[3]);
  if (count == 5 && strcmp(use, "resident") == 0) {
    return call_resident(arguments[2], arguments[3], arguments[4]);
  }
  if (count > 5 && strcmp(use, "exec") == 0) {
    return exec_under_lease(arguments[2], arguments[3], arguments[4], arguments + 5);
  }
  const char *which = count > 3 && strcmp(use, "guard") == 0 ? arguments[3] : "";
  bool sound = strcmp(which, "0") == 0 || strcmp(which, "1") == 0;
  for (int i = 4; sound && i < count; i++) {
    if (strcmp(arguments[i], "reboot") == 0) last_resort = true;
    else if (strcmp(arguments[i], "device") == 0 && i + 1 < count) device_path = arguments[++i];
    else sound = false;
  }
  if (sound) return me = which[0] - '0', keep_guard(arguments[2]);
  fprintf(stderr, "usage: koi-guard launcher RUN_DIR (begun by koinode, which talks to it)\n"
                  "       koi-guard guard RUN_DIR 0|1 [device PATH] [reboot] (the same)\n"
                  "       koi-guard hold RUN_DIR (started by a guard, keeps the watchdog device open)\n"
                  "       koi-guard daemon COMMAND... (begun by bin/koinode, which it becomes)\n"
                  "       koi-guard package VERB SCRIPT ... (runs a control script for koinode)\n"
                  "       koi-guard service VERB ... (carries out an action of a service for koinode)\n"
                  "       koi-guard as USER COMMAND... (runs a script as a user for koinode)\n"
                  "       koi-guard users FOLDER (started by koinode, renews users and groups)\n"
                  "       koi-guard flush PATH... (called by a service's script)\n"
                  "       koi-guard resident KEY PROGRAM ACTION (called by a service's script)\n"
                  "       koi-guard exec RUN_DIR GROUP EPOCH COMMAND... (started by koi exec)\n"
                  "       koi-guard vip promote|demote|stop|status|watch|check ADDRESS[/PREFIX] [INTERFACE]\n"
                  "       koi-guard vip VERB 'address ...'... ['route ...']...\n"
                  "       koi-guard connections RUN_DIR (started by koinode, which talks to it)\n"
                  "       koi-guard link status|watch|check ['interface NAME']... ['gateway ADDRESS']\n"
                  "       koi-guard delay-stop PID UNIT (started by koinode under systemd)\n"
                  "       koi-guard remove ADDRESS|MOUNT|UNIT (ends with 0 when it is gone)\n");
  return 2;
}
