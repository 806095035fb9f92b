#define _GNU_SOURCE
#include "slices.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include "permits.h"
#include "systemctl.h"
#include "trees.h"

enum { STOP_ATTEMPTS = 20, POLL_MILLIS = 2 };

const char *slice_name(const char *unit) {
  static char name[4 * UNIT_NAME_SIZE];
  snprintf(name, sizeof name, SLICE_PREFIX "%s.slice", plain_name(unit));
  return name;
}

/* In a container, systemd's root may be below that of the hierarchy. */
static const char *systemd_root(void) {
  static char root[1100];
  if (root[0] != 0) return root;
  char text[4096] = "\n";
  read_text("/proc/1/cgroup", text + 1, sizeof text - 1);
  const char *line = strstr(text, "\n0::"), *end = line == NULL ? NULL : strstr(line, "/init.scope\n");
  int length = end == NULL ? 0 : (int) (end - line - 4);
  snprintf(root, sizeof root, "%s%.*s", cgroup_hierarchy(), length, end == NULL ? "" : line + 4);
  return root;
}

const char *slice_path(const char *unit, const char *file) {
  static char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/system.slice/%s/%s", systemd_root(), slice_name(unit), file);
  return path;
}

bool is_slice_frozen(const char *unit) {
  char text[8];
  return read_text(slice_path(unit, "cgroup.freeze"), text, sizeof text) > 0 && text[0] == '1';
}

bool slice_reports(const char *unit, const char *event) {
  char events[256];
  read_text(slice_path(unit, "cgroup.events"), events, sizeof events);
  return strstr(events, event) != NULL;
}

void kill_slice(const char *unit) { write_text(slice_path(unit, "cgroup.kill"), "1"); }

/* ---- Keeping systemd from thawing ---- */

/* That file is no mount point, so the error says only whether this process may unmount at all. */
bool can_protect_slices(void) {
  struct stat own, of_systemd;
  if (stat("/proc/self/ns/mnt", &own) != 0 || stat("/proc/1/ns/mnt", &of_systemd) != 0) return false;
  return own.st_ino == of_systemd.st_ino && umount2("/proc/self/stat", 0) != 0 && errno == EINVAL;
}

static bool is_protected(const char *file) { return access(file, W_OK) != 0 && errno == EROFS; }

static bool protect(const char *file) {
  unsigned long flags = MS_REMOUNT | MS_BIND | MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC;
  if (is_protected(file)) return true;
  return mount(file, file, NULL, MS_BIND, NULL) == 0 && mount(NULL, file, NULL, flags, NULL) == 0;
}

/* A child that was killed between the two steps of `protect` has left a further mount. */
static bool unprotect(const char *file) {
  while (umount2(file, MNT_DETACH) == 0) continue;
  return !is_protected(file);
}

/* A unit's own file cannot thaw it. But after systemd 257 has written to it in a frozen slice, it refuses to
   stop or start that unit again. */
static void for_units_in(const char *unit, bool (*change)(const char *file)) {
  DIR *slice = opendir(slice_path(unit, ""));
  if (slice == NULL) return;
  for (const struct dirent *entry; (entry = readdir(slice)) != NULL;) {
    char file[NAME_MAX + 32];
    snprintf(file, sizeof file, "%s/cgroup.freeze", entry->d_name);
    if (entry->d_type == DT_DIR && entry->d_name[0] != '.') change(slice_path(unit, file));
  }
  closedir(slice);
}

/* The second write undoes a thaw that came before the mount. */
static bool freeze_and_protect(const char *unit) {
  if (is_protected(slice_path(unit, "cgroup.freeze")) && is_slice_frozen(unit)) return true;
  const char *path = slice_path(unit, "cgroup.freeze");
  int file = unprotect(path) ? open(path, O_WRONLY | O_CLOEXEC) : -1;
  if (file < 0) return false;
  bool done = write(file, "1", 1) == 1 && protect(path) && write(file, "1", 1) == 1;
  close(file);
  return done;
}

bool freeze_slice(const char *unit) {
  if (!freeze_and_protect(unit)) return false;
  for_units_in(unit, protect);
  return true;
}

bool thaw_slice(const char *unit) {
  const char *path = slice_path(unit, "cgroup.freeze");
  if (!unprotect(path) || !write_text(path, "0")) return false;
  for_units_in(unit, unprotect);
  return true;
}

/* ---- Ending a frozen unit ---- */

static const char *ending;

/* Also frees a systemd that waits for a new process of the slice to execute its program. */
static void kill_ending(void) { kill_slice(ending); }

static int lock_slice(const char *unit, int kind) {
  int folder = open(slice_path(unit, ""), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder >= 0) must(flock(folder, kind), "lock a slice");
  return folder;
}

void await_late_thaws(const char *unit) {
  int lock = lock_slice(unit, LOCK_EX);
  if (lock >= 0) close(lock);
}

static bool are_down(const struct units *units) {
  for (size_t i = 0; i < units->count; i++) {
    if (!is_down(&units->items[i])) return false;
  }
  return true;
}

/* Somebody's `systemctl start` cancels a stop. Only a unit that is down needs a permit to start. */
static bool stop_while_killing(const char *unit) {
  static struct units units;
  for (int attempt = 0; attempt < STOP_ATTEMPTS; attempt++) {
    if (show_related(unit, &units) == 0 && are_down(&units)) return true;
    await_stop(begin_stop(&units));
  }
  return false;
}

static bool stop_and_thaw(const char *unit) {
  freeze_and_protect(unit); /* its freezer may have been killed halfway */
  for_units_in(unit, unprotect); /* a mount would outlast the cgroup that systemd now removes */
  kill_slice(unit);
  revoke_group_of(unit);
  void (*before)(void) = while_waiting;
  ending = unit;
  while_waiting = kill_ending;
  bool stopped = stop_while_killing(unit);
  while_waiting = before;
  for (kill_slice(unit); stopped && slice_reports(unit, "populated 1"); kill_slice(unit)) {
    poll(NULL, 0, POLL_MILLIS);
  }
  return stopped && thaw_slice(unit);
}

int end_frozen_slice(const char *unit) {
  if (!is_slice_frozen(unit)) return 0;
  int lock = lock_slice(unit, LOCK_SH);
  bool ended = !is_slice_frozen(unit) || stop_and_thaw(unit);
  if (lock >= 0) close(lock);
  if (ended) return 0;
  fprintf(stderr, "unit %s is killed, but cannot be stopped and thawed; see `systemctl status %s`\n", unit,
      slice_name(unit));
  return 1;
}
