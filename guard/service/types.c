#define _GNU_SOURCE
#include "types.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../common/base.h"
#include "unit_suspension.h"
#include "user.h"

int await_exit(pid_t child, const char *name) {
  int status = 0;
  while (waitpid(child, &status, 0) != child) {
    if (errno != EINTR) die("wait for a child");
  }
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  fprintf(stderr, "%s was ended by signal %d\n", name, WTERMSIG(status));
  return NOT_RUN;
}

int run_as(const char *user, char **command) {
  pid_t child = must(fork(), "fork");
  if (child == 0) exec_as(user, command);
  return await_exit(child, command[0]);
}

/* Each script in turn, until one fails. Its file name is its action. */
int control_scripts(const struct request *r) {
  int code = 0;
  for (char **script = r->arguments; code == 0 && *script != NULL; script++) {
    const char *slash = strrchr(*script, '/');
    must(setenv("KOI_ACTION", slash == NULL ? *script : slash + 1, 1), "set KOI_ACTION");
    code = run_as(r->user, (char *[]){*script, NULL});
  }
  return code;
}

/* By a table such as "91=90,92=1". `*` stands for a script's own failures, not for one that did not run. */
static int translate(const char *table, int code) {
  bool failure = code > 0 && code < 126 && (code < 90 || code > 93);
  for (const char *entry = table, *equals; (equals = strchr(entry, '=')) != NULL;) {
    char *end = NULL;
    int result = (int) strtol(equals + 1, &end, 10);
    if (*entry == '*' ? failure : strtol(entry, NULL, 10) == code) return result;
    entry = *end == ',' ? end + 1 : end;
  }
  return code;
}

int adapt_service(int count, char **words) {
  if (count >= 2 && strcmp(words[0], "exit") == 0) {
    if (count > 2) fprintf(stderr, "%s\n", words[2]);
    return (int) strtol(words[1], NULL, 10);
  }
  if (count >= 1 && strcmp(words[0], "restart-policies") == 0) return refuse_restart_policies(words + 1);
  if (count == 2 && strcmp(words[0], "suspendable") == 0) return refuse_unsuspendable(words[1]);
  if (count >= 6) {
    struct request r = {words[0], words[2], strtoull(words[1], NULL, 10) * MILLI, words + 5};
    const char *codes = words[3], *type = words[4];
    if (strcmp(type, "script") == 0) return translate(codes, control_scripts(&r));
    if (strcmp(type, "systemd") == 0) return translate(codes, control_unit_with_containers(&r));
    if (strcmp(type, "ocf") == 0) return translate(codes, control_agent(&r));
    if (strcmp(type, "run") == 0 && count >= 8) return translate(codes, control_program(&r));
  }
  fprintf(stderr, "koi-guard service: unknown type or too few arguments; see guard/README.md\n");
  return NOT_RUN;
}

void name_server(pid_t pid) {
  const char *level = getenv("KOI_FEATURE_LEVEL");
  if (level == NULL || atoi(level) < 7) return;
  if (pid > 0) dprintf(1, "KOI_SERVER %d answered\n", (int) pid);
  else dprintf(1, "KOI_SERVER none answered\n");
}

const char *logs_command(void) {
  static char command[512];
  const char *service = getenv("KOI_SERVICE"), *group = getenv("KOI_GROUP"), *node = getenv("KOI_NODE");
  if (service == NULL || group == NULL || node == NULL) return "koi logs --all";
  snprintf(command, sizeof command, "koi logs %s --group %s --node %s", service, group, node);
  return command;
}
