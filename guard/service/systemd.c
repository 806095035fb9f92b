/*
 * Type systemd: a unit, controlled with systemctl. Argument: UNIT.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "../common/base.h"
#include "types.h"

enum { NO_SUCH_UNIT = 5 }; /* the exit code of `systemctl stop` */

static _Noreturn void exec_systemctl(char **command) {
  execvp(command[0], command);
  fprintf(stderr, "cannot run systemctl: %s\n", strerror(errno));
  _exit(NOT_RUN);
}

static int call_systemctl(char *verb, char *unit) {
  pid_t child = must(fork(), "fork");
  if (child == 0) exec_systemctl((char *[]){"systemctl", verb, "--", unit, NULL});
  return await_exit(child, "systemctl");
}

/* Fills the text with lines NAME=value, each after a line feed. Returns the exit code of systemctl. */
static int read_properties(char *unit, char *text, size_t size) {
  int ends[2];
  must(pipe2(ends, O_CLOEXEC), "make a pipe");
  pid_t child = must(fork(), "fork");
  if (child == 0) {
    must(dup2(ends[1], STDOUT_FILENO), "redirect output");
    char *properties = "--property=LoadState,ActiveState,Result";
    exec_systemctl((char *[]){"systemctl", "show", properties, "--", unit, NULL});
  }
  close(ends[1]);
  size_t length = 1;
  text[0] = '\n';
  for (ssize_t got; (got = read(ends[0], text + length, size - 1 - length)) > 0;) length += (size_t) got;
  text[length] = 0;
  close(ends[0]);
  return await_exit(child, "systemctl");
}

static void find_property(const char *text, const char *key, char value[static 32]) {
  const char *line = strstr(text, key);
  value[0] = 0;
  if (line == NULL) return;
  line += strlen(key);
  snprintf(value, 32, "%.*s", (int) strcspn(line, "\n"), line);
}

/* A unit on its way up or down counts as running: it may have processes, and systemd may be restarting it. */
static int unit_state(char *unit, bool expected) {
  char text[1024], load[32], active[32], result[32];
  int code = read_properties(unit, text, sizeof text);
  if (code != 0) return code == NOT_RUN ? NOT_RUN : STATE_FAILED;
  find_property(text, "\nLoadState=", load);
  find_property(text, "\nActiveState=", active);
  find_property(text, "\nResult=", result);
  if (active[0] == 0) return fprintf(stderr, "systemctl does not show the state of %s\n", unit), STATE_FAILED;
  bool failed = strcmp(active, "failed") == 0;
  if (!failed && strcmp(active, "inactive") != 0) return STATE_RUNNING;
  if (strcmp(load, "loaded") != 0) {
    fprintf(stderr, "unit %s cannot be started: it is %s\n", unit, load);
    return STATE_UNAVAILABLE;
  }
  if (failed) fprintf(stderr, "unit %s has failed (%s)\n", unit, result);
  else if (expected) fprintf(stderr, "unit %s is inactive\n", unit);
  return STATE_STOPPED;
}

int control_unit(const struct request *r) {
  char *unit = r->arguments[0];
  if (strcmp(r->verb, "start") == 0) return call_systemctl("start", unit);
  if (strcmp(r->verb, "stop") != 0) return unit_state(unit, strcmp(r->verb, "monitor") == 0);
  int code = call_systemctl("stop", unit);
  return code == NO_SUCH_UNIT ? 0 : code;
}
