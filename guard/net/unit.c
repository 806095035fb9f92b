#define _GNU_SOURCE
#include "unit.h"

#include <dirent.h>
#include <linux/limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "../common/container_clients.h"
#include "../common/permits.h"
#include "../common/slices.h"
#include "../common/systemctl.h"
#include "../common/trees.h"

enum { MAX_DEPTH = 32, POLL_MILLIS = 2 };

static struct units units;
static const char *hierarchy;                          /* where systemd's cgroups are mounted */
static char own_cgroup[1024], named_cgroup[PATH_MAX];  /* below that; the second is found without systemd */
static uint64_t kill_service_at, kill_all_at;          /* CLOCK_MONOTONIC */
static uint64_t first_tick;                            /* when this removal began, as /proc counts */

static void read_cgroup_of(const char *file, char *cgroup, size_t size) {
  char text[4096] = "\n";
  read_text(file, text + 1, sizeof text - 1);
  const char *key = strcmp(hierarchy, "/sys/fs/cgroup/systemd") == 0 ? ":name=systemd:" : "\n0::";
  const char *line = strstr(text, key), *path = line == NULL ? "" : line + strlen(key);
  snprintf(cgroup, size, "%.*s", (int) strcspn(path, "\n"), path);
}

static bool ends_with(const char *text, const char *end) {
  return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

static bool join(char path[static PATH_MAX], const char *folder, const char *name) {
  return snprintf(path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX;
}

/* Only through slices: below a service or scope, units of the same name are a user's or a container's. */
static void search_slice(const char *slice, const char *name, int depth) {
  char path[PATH_MAX];
  DIR *folder = depth < MAX_DEPTH && join(path, hierarchy, slice) ? opendir(path) : NULL;
  if (folder == NULL) return;
  for (const struct dirent *entry; named_cgroup[0] == 0 && (entry = readdir(folder)) != NULL;) {
    if (entry->d_type != DT_DIR || !join(path, slice, entry->d_name)) continue;
    if (strcmp(entry->d_name, name) == 0) strcpy(named_cgroup, path);
    else if (ends_with(entry->d_name, ".slice")) search_slice(path, name, depth + 1);
  }
  closedir(folder);
}

static void find_cgroup_by_name(const char *name) {
  char root[1024];
  read_cgroup_of("/proc/1/cgroup", root, sizeof root);
  if (!ends_with(root, "/init.scope")) return; /* process 1 is not systemd */
  root[strlen(root) - strlen("/init.scope")] = 0;
  search_slice(root, name, 0);
}

enum victims { NOBODY, OLD_PROCESSES, EVERYBODY };

struct scan {
  enum victims victims;
  pid_t spared_session, main;
  bool spares_clients;
  bool populated, has_client, main_is_client, oldest_is_client;
  uint64_t oldest; /* when the oldest process began */
};

static void visit_process(pid_t pid, struct scan *scan) {
  struct process p;
  scan->populated = true;
  int handle = pid > 0 ? handle_of(pid) : -1;
  if (handle < 0) return;
  if (read_process(pid, &p) == 1) {
    bool client = is_container_client(pid, &p);
    scan->has_client |= client;
    scan->main_is_client |= client && pid == scan->main;
    if (p.begun < scan->oldest) scan->oldest = p.begun, scan->oldest_is_client = client;
    bool old = p.begun < first_tick && p.session != scan->spared_session;
    bool due = scan->victims == EVERYBODY || (scan->victims == OLD_PROCESSES && old);
    if (due && !(client && scan->spares_clients)) kill_through(handle);
  }
  close(handle);
}

static void visit_cgroup(const char *cgroup, struct scan *scan, int depth) {
  char path[PATH_MAX], line[32];
  bool all = scan->victims == EVERYBODY && !scan->spares_clients;
  if (all && join(path, cgroup, "cgroup.kill")) write_text(path, "1");
  FILE *procs = join(path, cgroup, "cgroup.procs") ? fopen(path, "re") : NULL;
  if (procs == NULL) return;
  while (fgets(line, sizeof line, procs) != NULL) visit_process((pid_t) strtol(line, NULL, 10), scan);
  fclose(procs);
  DIR *folder = depth < MAX_DEPTH ? opendir(cgroup) : NULL;
  if (folder == NULL) return;
  for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
    bool dots = strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0;
    if (entry->d_type != DT_DIR || dots) continue;
    if (join(path, cgroup, entry->d_name)) visit_cgroup(path, scan, depth + 1);
  }
  closedir(folder);
}

static bool contains_koi(const char *cgroup) {
  size_t length = strlen(cgroup);
  return length <= 1 || (strncmp(own_cgroup, cgroup, length) == 0 && strchr("/", own_cgroup[length]) != NULL);
}

/* Returns whether the unit has a process. Until it has stopped, what its end depends on is not killed. */
static bool kill_unit(const struct unit *unit, enum victims victims, bool stopped) {
  char path[PATH_MAX];
  const char *cgroup = unit->cgroup[0] == 0 && unit->relation == SELF ? named_cgroup : unit->cgroup;
  if (contains_koi(cgroup) || !join(path, hierarchy, cgroup)) return false;
  struct scan scan = {.victims = NOBODY, .spared_session = -1, .main = unit->main, .oldest = UINT64_MAX};
  visit_cgroup(path, &scan, 0);
  /* Until systemd has answered, the oldest process stands for the main process. */
  bool relays = unit->load[0] == 0 ? scan.oldest_is_client : scan.main_is_client;
  if (!scan.populated || (relays && !stopped)) return scan.populated;
  scan.spares_clients = scan.has_client && !stopped;
  scan.victims = victims;
  /* Only its own stop command undoes what a oneshot service, a mount or a socket unit has set up. */
  bool undone_by_command = strcmp(unit->type, "oneshot") == 0 || !ends_with(unit->name, ".service");
  if (undone_by_command && !stopped) scan.victims = OLD_PROCESSES, scan.spared_session = unit->control;
  visit_cgroup(path, &scan, 0);
  return true;
}

static bool kill_units(enum victims victims, bool stopped) {
  bool populated = false;
  for (size_t i = 0; i < units.count; i++) populated |= kill_unit(&units.items[i], victims, stopped);
  return populated;
}

static void kill_when_due(void) {
  uint64_t t = read_clock(CLOCK_MONOTONIC);
  if (t >= kill_service_at) kill_units(t >= kill_all_at ? EVERYBODY : OLD_PROCESSES, false);
}

static uint64_t least(uint64_t a, uint64_t b) { return a < b ? a : b; }

/* The service is killed as soon as systemd has begun the stop. Earlier, systemd would take that for a crash:
   it would skip ExecStop= and obey Restart=. ExecStop= and ExecStopPost= get half of the time. */
static int stop_and_kill(void) {
  pid_t systemctl = begin_stop(&units);
  int code = 0;
  while (read_clock(CLOCK_MONOTONIC) < kill_service_at) {
    if (has_stopped(systemctl, &code)) return code;
    bool begun = true;
    for (size_t i = 0; begun && i < units.count; i++) {
      struct unit seen = units.items[i];
      begun = show_unit(&seen) == 0 && (is_down(&seen) || strcmp(seen.active, "deactivating") == 0);
    }
    if (begun) kill_service_at = 0;
    else poll(NULL, 0, POLL_MILLIS);
  }
  return await_stop(systemctl);
}

int remove_unit(const char *name, bool cut, uint64_t time) {
  int frozen = end_frozen_slice(name);
  if (frozen != 0) return frozen;
  uint64_t begun = read_clock(CLOCK_MONOTONIC);
  revoke_unit(name);
  hierarchy = cgroup_hierarchy();
  read_cgroup_of("/proc/self/cgroup", own_cgroup, sizeof own_cgroup);
  find_cgroup_by_name(name);
  if (cut) {
    first_tick = read_clock(CLOCK_BOOTTIME) / (SECOND / (uint64_t) sysconf(_SC_CLK_TCK));
    kill_service_at = begun + least(time / 4, 2 * SECOND);
    kill_all_at = begun + least(time / 2, 4 * SECOND);
    while_waiting = kill_when_due;
  }
  int shown = show_related(name, &units);
  int code = cut ? stop_and_kill() : await_stop(begin_stop(&units));
  revoke_unit(name); /* a check that was under way may have renewed the permit */
  if (code != 0 && cut) kill_units(EVERYBODY, false);
  if (code != 0) return code;
  /* With KillMode=process or none, a stopped unit can still have processes. */
  if (named_cgroup[0] == 0) find_cgroup_by_name(name);
  while (kill_units(EVERYBODY, true)) poll(NULL, 0, POLL_MILLIS);
  return shown;
}
