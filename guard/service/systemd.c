/*
 * Type systemd: a unit, controlled with systemctl. Arguments: UNIT, and its role if it may run on this node.
 */
#define _GNU_SOURCE
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "../common/permits.h"
#include "../common/slices.h"
#include "../common/systemctl.h"
#include "timer_stamps.h"
#include "types.h"
#include "unit_login.h"
#include "unit_suspension.h"

/* With a short RestartSec= a check seldom sees the pause between two runs. So a unit also fails its checks
   during the first seconds of a run, once systemd has restarted it this often. */
enum { LOOP_RESTARTS = 3, LOOP_SECONDS = 10 };

/* A restart by systemd is a notice for so long. */
enum { NOTICE_SECONDS = 600 };

#define DROP_IN_WAIT (15 * SECOND)

static struct units units;

static bool awaits_restart(const struct unit *unit) { return strncmp(unit->sub, "auto-restart", 12) == 0; }

static bool was_restarted(const struct unit *unit, uint64_t times, uint64_t seconds) {
  return unit->restarts >= times && read_clock(CLOCK_MONOTONIC) < unit->started + seconds * SECOND;
}

static bool is_in_restart_loop(const struct unit *unit) {
  return was_restarted(unit, LOOP_RESTARTS, LOOP_SECONDS);
}

/* By this notice a roll-out learns of a crash between two checks. */
static void report_restarts(const struct unit *unit) {
  printf("KOI_NOTICE [SYSTEMD_UNIT_RESTARTED] The unit %s has ended, and systemd has restarted it %" PRIu64
      " time%s\n", unit->name, unit->restarts, unit->restarts == 1 ? "" : "s");
  printf("KOI_ADVICE See `%s`\n", logs_command());
}

static void report_problem(const struct unit *unit, const char *state) {
  printf("KOI_PROBLEM [SYSTEMD_UNIT_CHANGING] The unit %s is %s\n", unit->name, state);
  printf("KOI_ADVICE See `systemctl status %s` on that node\n", unit->name);
}

/* It quotes no line of the unit's log, because not everyone who reads the status may read that. */
static void report_end(const struct unit *unit, const char *verb, const char *sequel) {
  char how[32] = "";
  const char *kind = unit->end_code == CLD_EXITED ? "status" : "signal";
  if (unit->end_status != 0) snprintf(how, sizeof how, ", %s %d", kind, unit->end_status);
  fprintf(stderr, "unit %s has %s (%s%s)%s; see `%s`\n", unit->name, verb, unit->result, how, sequel,
      logs_command());
}

/* A restart by hand must not move the group, so a unit on its way up or down is a problem and no failure. */
static int check_running(const struct unit *unit) {
  if (awaits_restart(unit)) {
    report_end(unit, "ended", ", and systemd is about to restart it");
    return STATE_FAILED;
  }
  if (is_in_restart_loop(unit)) {
    fprintf(stderr, "unit %s keeps ending: systemd has restarted it %" PRIu64 " times\n", unit->name,
        unit->restarts);
    return STATE_FAILED;
  }
  if (was_restarted(unit, 1, NOTICE_SECONDS)) report_restarts(unit);
  if (strcmp(unit->active, "activating") == 0) report_problem(unit, "starting, and does not serve yet");
  if (strcmp(unit->active, "deactivating") == 0) report_problem(unit, "stopping");
  if (strcmp(unit->freezer, "frozen") == 0) report_problem(unit, "frozen");
  for (const struct unit *part = unit + 1; part < unit + units.count; part++) {
    bool broken = strcmp(part->active, "failed") == 0 || awaits_restart(part) || is_in_restart_loop(part);
    if (part->relation == PART && broken) report_problem(part, "failing");
  }
  return STATE_RUNNING;
}

static int unit_state(const char *name, bool expected) {
  int code = show_related(name, &units);
  const struct unit *unit = units.items;
  if (code != 0) return code == NO_SYSTEMCTL ? NOT_RUN : STATE_FAILED;
  if (unit->active[0] == 0) {
    fprintf(stderr, "systemctl does not show the state of %s\n", name);
    return STATE_FAILED;
  }
  name_server(unit->main);
  if (!is_down(unit)) return expected ? check_running(unit) : STATE_RUNNING;
  for (size_t i = 1; !expected && i < units.count; i++) {
    if (!is_down(&units.items[i])) return STATE_RUNNING; /* such as a socket that can start it at any time */
  }
  if (strcmp(unit->load, "loaded") != 0) {
    fprintf(stderr, "unit %s cannot be started: it is %s\n", name, unit->load);
    return STATE_UNAVAILABLE;
  }
  if (!expected) return STATE_STOPPED; /* a standby's unit stays "failed" until its next start */
  if (strcmp(unit->active, "failed") == 0) report_end(unit, "failed", "");
  else fprintf(stderr, "unit %s is inactive\n", name);
  return STATE_STOPPED;
}

static bool lacks_login(void) {
  const struct unit *end = units.items + units.count;
  for (const struct unit *unit = units.items; has_login() && unit < end; unit++) {
    if (is_kind(unit, ".service") && strcmp(unit->load, "loaded") == 0 && !unit->has_login) return true;
  }
  return false;
}

static bool may_be_frozen(void) { return getenv("KOI_SUSPEND") != NULL; }

static bool lacks_slice(void) {
  const struct unit *end = units.items + units.count;
  for (const struct unit *unit = units.items; may_be_frozen() && unit < end; unit++) {
    if (strcmp(unit->load, "loaded") == 0 && !unit->wants_slice) return true;
  }
  return false;
}

/* The daemon writes the drop-ins in the background. Returns whether systemd has answered. */
static bool await_drop_ins(const char *name, uint64_t timeout) {
  uint64_t end = read_clock(CLOCK_MONOTONIC) + (timeout / 2 < DROP_IN_WAIT ? timeout / 2 : DROP_IN_WAIT);
  while (show_related(name, &units) == 0) {
    if ((!lacks_login() && !lacks_slice()) || read_clock(CLOCK_MONOTONIC) >= end) return true;
    poll(NULL, 0, 100);
  }
  return false;
}

/* The enabled triggers come first: `stop` has stopped them, and the unit may need its socket. */
static int start_with_triggers(const char *name, uint64_t timeout) {
  if (!write_login(name)) return 1;
  bool down = await_drop_ins(name, timeout) && is_down(units.items);
  if (lacks_login()) {
    fprintf(stderr, "unit %s would not get DATABASE_URL, because koi's drop-in is not in force; see"
        " `systemctl cat %s`\n", name, name);
    return 1;
  }
  exchange_stamps(&units, true);
  for (const struct unit *unit = units.items; down && unit < units.items + units.count; unit++) {
    /* It may be at its start limit, and systemd 252 keeps its count after a stop between two runs. */
    bool has_count = is_down(unit) && unit->restarts > 0;
    if (strcmp(unit->active, "failed") == 0 || has_count) reset_failed(unit->name);
  }
  for (const struct unit *unit = units.items; down && unit < units.items + units.count; unit++) {
    bool wanted = unit->relation == TRIGGER && is_down(unit) && strncmp(unit->file_state, "enabled", 7) == 0;
    int code = wanted ? start_unit(unit->name) : 0;
    if (code != 0) return code;
  }
  int code = start_unit(name);
  if (code != 0 && show_unit(units.items) == 0 && strcmp(units.items[0].active, "failed") == 0) {
    report_end(units.items, "failed", "");
  }
  return code;
}

static void permit(const char *name, const char *role) {
  permit_unit(name, strcmp(role, "master") == 0 ? getenv("KOI_GROUP") : NULL);
}

/* An earlier release has started it without a permit, and a restart by hand needs one. A unit that is down
   gets none, because the guards may have stopped it since this check was ordered. */
static int check_unit(const char *name, const char *role, bool expected) {
  int state = unit_state(name, expected);
  exchange_stamps(&units, false);
  if (expected && state == STATE_RUNNING && may_be_frozen()) report_freezable(&units);
  if (has_login()) write_login(name); /* for a start by hand, as in maintenance */
  const char *active = units.items[0].active;
  if (role != NULL && strcmp(active, "active") == 0) permit(name, role);
  return state;
}

int control_unit(const struct request *r) {
  const char *name = r->arguments[0], *role = r->arguments[1];
  bool starts = strcmp(r->verb, "start") == 0, stops = strcmp(r->verb, "stop") == 0;
  int frozen = starts || stops ? end_frozen_slice(name) : 0;
  if (frozen != 0) return frozen;
  if (role == NULL) is_slice_frozen(name) ? revoke_group_of(name) : revoke_unit(name);
  if (starts) {
    await_late_thaws(name);
    if (role != NULL) permit(name, role);
    return start_with_triggers(name, r->timeout);
  }
  if (!stops) return check_unit(name, role, strcmp(r->verb, "monitor") == 0);
  int shown = show_related(name, &units), code = await_stop(begin_stop(&units));
  return code != 0 ? code : shown;
}
