#define _GNU_SOURCE
#include "unit_suspension.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../common/container_clients.h"
#include "../common/slices.h"

/* The name of the slice's folder of drop-ins must fit too. */
enum { MAX_SLICE_NAME = 253 };

static const char ESCAPED[] = "has a process outside its cgroup, as after su or sudo";

static bool has_cgroup(const struct unit *unit) {
  return is_kind(unit, ".service") || is_kind(unit, ".socket");
}

/* systemd puts the instances of a template into a slice with its name, in which it escapes dashes. */
static bool has_default_slice(const struct unit *unit) {
  const char *at = strchr(unit->id, '@');
  if (at == NULL || strncmp(unit->slice, "system-", 7) != 0) return strcmp(unit->slice, "system.slice") == 0;
  const char *rest = unit->slice + 7;
  for (const char *c = unit->id; c < at; c++) {
    const char *escaped = *c == '-' ? "\\x2d" : *c == '\\' ? "\\x5c" : (char[]){*c, 0};
    if (strncmp(rest, escaped, strlen(escaped)) != 0) return false;
    rest += strlen(escaped);
  }
  return strcmp(rest, ".slice") == 0;
}

/* Each obstacle continues a sentence that begins with the unit's name; NULL: there is none. */
static const char *obstacle_in_settings(const struct units *units, const struct unit *unit) {
  static char text[UNIT_NAME_SIZE + 80];
  char dependent[UNIT_NAME_SIZE];
  if (find_dependent(units, unit, dependent)) {
    snprintf(text, sizeof text, "is needed by %s, which is not frozen without PartOf=", dependent);
    return text;
  }
  bool only_starts = is_kind(unit, ".timer") || is_kind(unit, ".path") || is_kind(unit, ".target");
  if (only_starts || strcmp(unit->load, "loaded") != 0) return NULL;
  if (!has_cgroup(unit)) return "is no service, socket, timer, path or target";
  if (unit->accepts) return "has Accept=yes, so each connection gets a unit of its own";
  if (unit->has_pam) return "has PAMName=, which moves its processes to a session";
  if (unit->remains && strcmp(unit->type, "oneshot") == 0) {
    return "has Type=oneshot and RemainAfterExit=, so only its stop undoes what it has done";
  }
  if (unit->runs_client) return "controls a container that can run outside the unit";
  bool of_koi = strncmp(unit->slice, SLICE_PREFIX, strlen(SLICE_PREFIX)) == 0;
  return of_koi || has_default_slice(unit) ? NULL : "has a Slice= of its own";
}

static bool is_in_slice(const char *cgroup, const char *slice) {
  char part[4 * UNIT_NAME_SIZE + 32];
  snprintf(part, sizeof part, "/system.slice/%s/", slice);
  return strstr(cgroup, part) != NULL;
}

/* A process that has ended names no cgroup. */
static bool has_left(long pid, const char *slice) {
  char path[40], text[4096];
  snprintf(path, sizeof path, "/proc/%ld/cgroup", pid);
  return read_text(path, text, sizeof text) > 0 && !is_in_slice(text, slice);
}

/* The kernel lists a child under the thread that has made it. */
static bool has_child_outside(long pid, const char *slice) {
  char path[NAME_MAX + 64], children[8192];
  snprintf(path, sizeof path, "/proc/%ld/task", pid);
  DIR *threads = opendir(path);
  if (threads == NULL) return false;
  bool found = false;
  for (const struct dirent *thread; !found && (thread = readdir(threads)) != NULL;) {
    snprintf(path, sizeof path, "/proc/%ld/task/%s/children", pid, thread->d_name);
    if (thread->d_name[0] == '.' || read_text(path, children, sizeof children) == 0) continue;
    char *next = children;
    for (long child; !found && (child = strtol(next, &next, 10)) > 0 && *next == ' ';) {
      found = has_left(child, slice);
    }
  }
  closedir(threads);
  return found;
}

static const char *obstacle_in_cgroup(const char *folder, const char *slice) {
  char path[PATH_MAX], line[32];
  if (snprintf(path, sizeof path, "%s/cgroup.procs", folder) >= PATH_MAX) return "has too deep cgroups";
  FILE *procs = fopen(path, "re");
  const char *found = NULL;
  while (procs != NULL && found == NULL && fgets(line, sizeof line, procs) != NULL) {
    pid_t pid = (pid_t) strtol(line, NULL, 10);
    struct process p;
    if (read_process(pid, &p) == 1 && is_container_client(pid, &p)) found = "runs a container client";
    else if (has_child_outside(pid, slice)) found = ESCAPED;
  }
  if (procs != NULL) fclose(procs);
  DIR *below = opendir(folder);
  for (const struct dirent *entry; below != NULL && found == NULL && (entry = readdir(below)) != NULL;) {
    const char *name = entry->d_name;
    if (entry->d_type != DT_DIR || strcmp(name, ".") == 0 || strcmp(name, "..") == 0) continue;
    snprintf(path, sizeof path, "%s/%s", folder, name);
    found = obstacle_in_cgroup(path, slice);
  }
  if (below != NULL) closedir(below);
  return found;
}

static const char *obstacle_in_processes(const struct unit *unit, const char *slice) {
  if (unit->main > 0 && has_left(unit->main, slice)) return ESCAPED;
  char folder[PATH_MAX];
  snprintf(folder, sizeof folder, "%s%s", cgroup_hierarchy(), unit->cgroup);
  return obstacle_in_cgroup(folder, slice);
}

static const char *obstacle_now(const struct units *units, const struct unit *unit) {
  const char *found = obstacle_in_settings(units, unit), *slice = slice_name(units->items[0].name);
  if (found != NULL || strcmp(unit->load, "loaded") != 0) return found;
  if (!unit->wants_slice || (has_cgroup(unit) && strcmp(unit->slice, slice) != 0)) {
    return "does not get its slice from koi's drop-in";
  }
  if (unit->cgroup[0] == 0) return NULL;
  if (!is_in_slice(unit->cgroup, slice)) return "was started outside koi's slice, and needs a restart";
  return obstacle_in_processes(unit, slice);
}

static const char *obstacle_on_machine(const struct units *units) {
  if (units->count == MAX_RELATED) return "has too many related units";
  if (strlen(slice_name(units->items[0].name)) > MAX_SLICE_NAME) return "has too long a name for a slice";
  return NULL;
}

static void report_obstacle(const char *unit, const char *obstacle) {
  printf("KOI_NOTICE [UNIT_NOT_SUSPENDED] A short disturbance still stops the group: %s %s\n", unit,
      obstacle);
  printf("KOI_ADVICE See `systemctl cat %s` on that node, or remove `suspend true`\n", unit);
}

void report_freezable(const struct units *units) {
  const char *name = units->items[0].name, *found = obstacle_on_machine(units);
  for (const struct unit *unit = units->items; found == NULL && unit < units->items + units->count; unit++) {
    const char *own = obstacle_now(units, unit);
    if (own == NULL) continue;
    report_obstacle(unit->name, own);
    return;
  }
  if (found == NULL && access(slice_path(name, "cgroup.freeze"), F_OK) != 0) {
    found = "has no active slice in cgroup v2";
  }
  if (found == NULL && !can_protect_slices()) {
    found = "could be thawed, because koinode cannot mount in systemd's namespace";
  }
  if (found == NULL) puts("KOI_FREEZABLE");
  else report_obstacle(name, found);
}

int refuse_unsuspendable(const char *name) {
  static struct units units;
  int code = show_related(name, &units);
  if (code != 0) return code;
  const char *found = obstacle_on_machine(&units);
  for (size_t i = 0; found == NULL && i < units.count; i++) {
    name = units.items[i].name;
    found = obstacle_in_settings(&units, &units.items[i]);
  }
  if (found != NULL) fprintf(stderr, "%s %s\n", name, found);
  return found != NULL;
}
