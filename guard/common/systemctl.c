#define _GNU_SOURCE
#include "systemctl.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "container_clients.h"

enum { NO_SUCH_UNIT = 5, POLL_MILLIS = 2 };

void (*while_waiting)(void);

/* The output of the last `systemctl show`: lines NAME=value, each after a line feed. */
static char shown[64 * 1024];

static pid_t spawn(char **command, int output) {
  pid_t child = must(fork(), "fork");
  if (child != 0) return child;
  if (output != STDOUT_FILENO) must(dup2(output, STDOUT_FILENO), "redirect output");
  execvp(command[0], command);
  fprintf(stderr, "cannot run systemctl: %s\n", strerror(errno));
  _exit(NO_SYSTEMCTL);
}

static bool has_ended(pid_t child, int options, int *code) {
  int status = 0;
  if (must(waitpid(child, &status, options), "wait for systemctl") == 0) return false;
  if (!WIFEXITED(status)) fprintf(stderr, "systemctl was ended by signal %d\n", WTERMSIG(status));
  *code = WIFEXITED(status) ? WEXITSTATUS(status) : NO_SYSTEMCTL;
  return true;
}

static int await_code(pid_t child) {
  int code = 0;
  while (!has_ended(child, while_waiting == NULL ? 0 : WNOHANG, &code)) {
    if (while_waiting != NULL) while_waiting();
    poll(NULL, 0, POLL_MILLIS);
  }
  return code;
}

static void read_output(int file) {
  size_t length = 1;
  shown[0] = '\n';
  for (;;) {
    if (while_waiting != NULL) while_waiting();
    if (poll(&(struct pollfd){file, POLLIN, 0}, 1, while_waiting == NULL ? -1 : POLL_MILLIS) <= 0) continue;
    ssize_t got = read(file, shown + length, sizeof shown - 1 - length);
    if (got <= 0) break;
    length += (size_t) got;
  }
  shown[length] = 0;
}

/* The value ends at a line feed. */
static const char *property(const char *name) {
  char key[64];
  snprintf(key, sizeof key, "\n%s=", name);
  const char *line = strstr(shown, key);
  return line == NULL ? "\n" : line + strlen(key);
}

static void copy_property(const char *name, char *to, size_t size) {
  const char *value = property(name);
  snprintf(to, size, "%.*s", (int) strcspn(value, "\n"), value);
}

static uint64_t number_property(const char *name) {
  char text[32];
  copy_property(name, text, sizeof text);
  return strtoull(text, NULL, 10);
}

/* A name that is cut off is no related unit's, so it counts as a dependent. */
static void copy_dependents(struct unit *unit) {
  static const char *const names[] = {"BoundBy", "RequiredBy", "RequisiteOf", "PropagatesStopTo"};
  char *to = unit->dependents, *end = to + sizeof unit->dependents;
  for (size_t i = 0; i < sizeof names / sizeof *names && to + 1 < end; i++) {
    *to++ = ' ';
    copy_property(names[i], to, (size_t) (end - to));
    to += strlen(to);
  }
}

bool is_down(const struct unit *unit) {
  return strcmp(unit->active, "inactive") == 0 || strcmp(unit->active, "failed") == 0;
}

bool is_kind(const struct unit *unit, const char *suffix) {
  const char *dot = strrchr(unit->name, '.');
  return dot != NULL && strcmp(dot, suffix) == 0;
}

const char *plain_name(const char *unit) {
  static char name[3 * UNIT_NAME_SIZE];
  size_t length = 0;
  for (const unsigned char *c = (const unsigned char *) unit; *c != 0 && length + 4 <= sizeof name; c++) {
    length += (size_t) sprintf(name + length, isalnum(*c) || *c == '.' ? "%c" : "_%02x", *c);
  }
  name[length] = 0;
  return name;
}

int show_unit(struct unit *unit) {
  char *properties = "--property=LoadState,ActiveState,SubState,Result,Type,UnitFileState,FreezerState,"
      "ControlGroup,MainPID,ControlPID,NRestarts,InactiveExitTimestampMonotonic,TriggeredBy,Triggers,"
      "ConsistsOf,Id,Persistent,ExecMainCode,ExecMainStatus,EnvironmentFiles,Wants,Slice,Accept,PAMName,"
      "RemainAfterExit,ExecStart,BoundBy,RequiredBy,RequisiteOf,PropagatesStopTo";
  int ends[2];
  must(pipe2(ends, O_CLOEXEC), "make a pipe");
  pid_t child = spawn((char *[]){"systemctl", "show", properties, "--", unit->name, NULL}, ends[1]);
  close(ends[1]);
  read_output(ends[0]);
  close(ends[0]);
  copy_property("Id", unit->id, sizeof unit->id);
  unit->persistent = strncmp(property("Persistent"), "yes", 3) == 0;
  unit->has_login = strstr(shown, "\nEnvironmentFiles=" LOGINS "/") != NULL;
  const char *wants = property("Wants");
  unit->wants_slice = memmem(wants, strcspn(wants, "\n"), SLICE_PREFIX, strlen(SLICE_PREFIX)) != NULL;
  unit->accepts = strncmp(property("Accept"), "yes", 3) == 0;
  unit->has_pam = *property("PAMName") != '\n';
  unit->remains = strncmp(property("RemainAfterExit"), "yes", 3) == 0;
  unit->runs_client = runs_container_client(property("ExecStart"));
  copy_dependents(unit);
  copy_property("Slice", unit->slice, sizeof unit->slice);
  copy_property("LoadState", unit->load, sizeof unit->load);
  copy_property("ActiveState", unit->active, sizeof unit->active);
  copy_property("SubState", unit->sub, sizeof unit->sub);
  copy_property("Result", unit->result, sizeof unit->result);
  copy_property("Type", unit->type, sizeof unit->type);
  copy_property("UnitFileState", unit->file_state, sizeof unit->file_state);
  copy_property("FreezerState", unit->freezer, sizeof unit->freezer);
  /* A stopped unit no longer names its cgroup, although processes may be left in it. */
  if (*property("ControlGroup") == '/') copy_property("ControlGroup", unit->cgroup, sizeof unit->cgroup);
  unit->main = (pid_t) number_property("MainPID");
  unit->control = (pid_t) number_property("ControlPID");
  unit->end_code = (int) number_property("ExecMainCode");
  unit->end_status = (int) number_property("ExecMainStatus");
  unit->restarts = number_property("NRestarts");
  unit->started = number_property("InactiveExitTimestampMonotonic") * 1000;
  return await_code(child);
}

static void add_unit(struct units *units, const char *name, enum relation relation) {
  for (size_t i = 0; i < units->count; i++) {
    if (strcmp(units->items[i].name, name) == 0) return;
  }
  if (units->count == MAX_RELATED) {
    fprintf(stderr, "%s is left to systemd: more than %d units are related\n", name, MAX_RELATED);
    return;
  }
  struct unit *unit = &units->items[units->count++];
  *unit = (struct unit){.relation = relation};
  snprintf(unit->name, sizeof unit->name, "%s", name);
}

/* systemctl puts a name with a backslash in double quotes, and doubles the backslash. */
static bool next_listed(const char **rest, char name[UNIT_NAME_SIZE]) {
  const char *list = *rest + strspn(*rest, " ");
  size_t length = 0;
  bool quoted = *list == '"';
  for (; *list != ' ' && *list != '\n' && *list != 0; list++) {
    if (*list == '"') continue;
    if (quoted && list[0] == '\\' && list[1] == '\\') list++;
    if (length < UNIT_NAME_SIZE - 1) name[length++] = *list;
  }
  name[length] = 0;
  *rest = list;
  return length > 0;
}

static void add_listed(struct units *units, const char *list, enum relation relation) {
  for (char name[UNIT_NAME_SIZE]; next_listed(&list, name);) add_unit(units, name, relation);
}

static bool is_among(const struct units *units, const char *name) {
  for (const struct unit *unit = units->items; unit < units->items + units->count; unit++) {
    if (strcmp(unit->name, name) == 0 || strcmp(unit->id, name) == 0) return true;
  }
  return false;
}

bool find_dependent(const struct units *units, const struct unit *unit, char name[UNIT_NAME_SIZE]) {
  for (const char *list = unit->dependents; next_listed(&list, name);) {
    const char *kind = strrchr(name, '.');
    if ((kind == NULL || strcmp(kind, ".target") != 0) && !is_among(units, name)) return true;
  }
  return false;
}

int show_related(const char *name, struct units *units) {
  units->count = 0;
  add_unit(units, name, SELF);
  for (size_t i = 0; i < units->count; i++) {
    int code = show_unit(&units->items[i]);
    if (code != 0) return code;
    add_listed(units, property("TriggeredBy"), TRIGGER);
    add_listed(units, property("Triggers"), TRIGGERED);
    add_listed(units, property("ConsistsOf"), PART);
  }
  return 0;
}

int start_unit(const char *name) {
  return await_code(spawn((char *[]){"systemctl", "start", "--", (char *) name, NULL}, STDOUT_FILENO));
}

void reset_failed(const char *name) {
  await_code(spawn((char *[]){"systemctl", "reset-failed", "--", (char *) name, NULL}, STDOUT_FILENO));
}

/* Not with --no-block: at shutdown, `delay-stop` knows of a stop only by the systemctl that waits for it. */
pid_t begin_stop(const struct units *units) {
  char *command[MAX_RELATED + 4] = {"systemctl", "stop", "--"};
  size_t count = 3;
  for (int triggers = 1; triggers >= 0; triggers--) {
    for (const struct unit *unit = units->items; unit < units->items + units->count; unit++) {
      bool unknown = unit->relation != SELF && is_down(unit) && strcmp(unit->load, "loaded") != 0;
      if (!unknown && (unit->relation == TRIGGER) == triggers) command[count++] = (char *) unit->name;
    }
  }
  return spawn(command, STDOUT_FILENO);
}

bool has_stopped(pid_t systemctl, int *code) {
  if (!has_ended(systemctl, WNOHANG, code)) return false;
  if (*code == NO_SUCH_UNIT) *code = 0;
  return true;
}

int await_stop(pid_t systemctl) {
  int code = await_code(systemctl);
  return code == NO_SUCH_UNIT ? 0 : code;
}
