#define _GNU_SOURCE
#include "user.h"

#include <errno.h>
#include <grp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../common/scripts.h"
#include "accounts.h"
#include "timers.h"

static const char PREFIX[] = "KOI_ENV_";

static _Noreturn void refuse(const char *user, const char *cause) {
  fprintf(stderr, "cannot run as user %s: %s\n", user, cause);
  _exit(126);
}

static void rename_variables(void) {
  for (char **next = environ; *next != NULL;) {
    char *variable = *next++;
    const char *equals = strchr(variable, '=');
    if (equals == NULL || strncmp(variable, PREFIX, sizeof PREFIX - 1) != 0) continue;
    char *name = strndup(variable, (size_t) (equals - variable));
    if (name == NULL) die("set the environment");
    if (name[sizeof PREFIX - 1] != 0) must(setenv(name + sizeof PREFIX - 1, equals + 1, 1), "set a variable");
    must(unsetenv(name), "remove a variable");
    free(name);
    next = environ; /* both calls may have moved the entries */
  }
}

void switch_user(const char *user) {
  if (strcmp(user, "-") == 0) return;
  const struct account *a = find_account(user);
  if (a == NULL) refuse(user, "there is no such user");
  must(setenv("HOME", a->home, 1), "set HOME");
  must(setenv("USER", a->name, 1), "set USER");
  must(setenv("LOGNAME", a->name, 1), "set LOGNAME");
  must(unsetenv("KOI_USERS"), "remove a variable");
  provide_timer_folder(a->uid, a->gid);
  must(unsetenv("KOI_TIMER_FOLDERS"), "remove a variable");
  if (a->uid != geteuid()) {
    if (setgid(a->gid) != 0 || setgroups((size_t) a->group_count, a->groups) != 0 || setuid(a->uid) != 0) {
      refuse(user, errno == EPERM ? "only a daemon that runs as root can change the user" : strerror(errno));
    }
  }
  rename_variables();
}

_Noreturn void exec_as(const char *user, char **command) {
  must(fall_back(), "take normal priority");
  switch_user(user);
  const char *failed = exec_script(command);
  const char *cause = strerror(errno);
  if (strcmp(user, "-") == 0) fprintf(stderr, "%s: cannot %s: %s\n", command[0], failed, cause);
  else fprintf(stderr, "%s as user %s: cannot %s: %s\n", command[0], user, failed, cause);
  _exit(127);
}
