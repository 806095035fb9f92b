#define _GNU_SOURCE
#include "user.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../common/scripts.h"

static const char PREFIX[] = "KOI_ENV_";

static _Noreturn void refuse(const char *user, const char *cause) {
  fprintf(stderr, "cannot run as user %s: %s\n", user, cause);
  _exit(126);
}

static const struct passwd *find_user(const char *user) {
  const struct passwd *entry = getpwnam(user);
  size_t digits = strspn(user, "0123456789");
  if (entry != NULL || digits == 0 || digits > 9 || user[digits] != 0) return entry;
  return getpwuid((uid_t) strtoul(user, NULL, 10));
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
  const struct passwd *entry = find_user(user);
  if (entry == NULL) refuse(user, "there is no such user");
  uid_t uid = entry->pw_uid;
  gid_t gid = entry->pw_gid;
  must(setenv("HOME", entry->pw_dir, 1), "set HOME");
  must(setenv("USER", entry->pw_name, 1), "set USER");
  must(setenv("LOGNAME", entry->pw_name, 1), "set LOGNAME");
  if (uid != geteuid()) {
    if (setgid(gid) != 0 || initgroups(entry->pw_name, gid) != 0 || setuid(uid) != 0) {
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
