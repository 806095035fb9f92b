#define _GNU_SOURCE
#include "delay.h"

#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/signalfd.h>
#include <time.h>

#include "../common/base.h"
#include "../common/trees.h"

enum { SCAN_MILLIS = 20 };

/* A stop of another name may wait for our unit too: an alias, or a unit that ours is part of. */
static const uint64_t other_stop_limit = 10 * SECOND;

enum request { NO_STOP, OTHER_STOP, OUR_STOP };

static bool names_unit(const char *word, const char *unit) {
  size_t length = strlen(word);
  if (strncmp(word, unit, length) == 0 && (unit[length] == 0 || strcmp(unit + length, ".service") == 0)) {
    return true;
  }
  return fnmatch(word, unit, FNM_NOESCAPE) == 0;
}

static enum request request_of(pid_t pid, const char *unit) {
  static char line[8192];
  char path[32];
  struct process p;
  if (read_process(pid, &p) != 1 || strcmp(p.name, "systemctl") != 0) return NO_STOP;
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t length = read_text(path, line, sizeof line);
  bool stops = false, named = false;
  for (const char *word = line; word < line + length; word += strlen(word) + 1) {
    stops |= strcmp(word, "stop") == 0 || strcmp(word, "--now") == 0;
    named |= names_unit(word, unit);
  }
  return !stops ? NO_STOP : named ? OUR_STOP : OTHER_STOP;
}

/* systemd merges a second stop job into the one that waits for us, and tells nobody. The systemctl that waits
   for that job is the only sign of it. */
static enum request find_request(const char *unit) {
  enum request found = NO_STOP;
  rewind_proc();
  for (pid_t pid; found != OUR_STOP && (pid = next_pid()) != 0;) {
    enum request one = request_of(pid, unit);
    if (one != NO_STOP) found = one;
  }
  return found;
}

int delay_stop(const char *daemon, const char *unit) {
  char *end;
  long pid = strtol(daemon, &end, 10);
  if (*end != 0 || pid <= 0 || pid != (pid_t) pid) {
    fprintf(stderr, "koi-guard delay-stop: '%s' is not a process id\n", daemon);
    return 2;
  }
  sigset_t term;
  sigemptyset(&term);
  sigaddset(&term, SIGTERM);
  must(sigprocmask(SIG_BLOCK, &term, NULL), "block SIGTERM");
  proc.file = must(open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC), "read /proc");
  struct pollfd polls[2] = {{handle_of((pid_t) pid), POLLIN, 0}, {-1, POLLIN, 0}};
  if (polls[0].fd < 0 && errno == ESRCH) return 0;
  must(polls[0].fd, "watch koinode");
  polls[1].fd = must(signalfd(-1, &term, SFD_CLOEXEC), "receive SIGTERM");
  must(poll(polls, 2, -1), "poll");

  uint64_t quiet = read_clock(CLOCK_MONOTONIC); /* when no stop was waiting last */
  while (must(poll(polls, 1, SCAN_MILLIS), "poll") == 0) {
    enum request request = find_request(unit);
    uint64_t t = read_clock(CLOCK_MONOTONIC);
    if (request == NO_STOP) quiet = t;
    if (request == OUR_STOP || t - quiet > other_stop_limit) break;
  }
  return 0;
}
