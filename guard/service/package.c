#define _GNU_SOURCE
#include "package.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../common/scripts.h"

enum {
  PACKAGE_UP = 0, /* what a control script's status says */
  PACKAGE_DOWN = 1,
  PACKAGE_DEGRADED = 2,
  SERVICE_FAILED = 1, /* what koi is told */
  SERVICE_MASTER = 90,
  SERVICE_SLAVE = 91,
  SERVICE_CRITICAL = 94,
  SERVICE_NOT_RUN = 127,
  CALL_ABORTED = -1, /* over its time, killed, or we were told to end */
};

static struct {
  char *script;
  uint64_t timeout, start_timeout, stop_timeout, pace; /* nanoseconds */
  sigset_t awaited;
  bool terminated;
} package;

/* Until a child ends, SIGTERM arrives, or the deadline. */
static void await_signal(uint64_t deadline) {
  uint64_t t = read_clock(CLOCK_MONOTONIC), left = deadline > t ? deadline - t : 0;
  struct timespec span = {(time_t) (left / SECOND), (long) (left % SECOND)};
  if (sigtimedwait(&package.awaited, NULL, &span) == SIGTERM) package.terminated = true;
}

static bool await_child(pid_t child, uint64_t limit, int *status) {
  uint64_t deadline = read_clock(CLOCK_MONOTONIC) + limit;
  while (waitpid(child, status, WNOHANG) != child) {
    if (read_clock(CLOCK_MONOTONIC) >= deadline) return false;
    await_signal(deadline);
  }
  return true;
}

static _Noreturn void become_control_script(char *verb, char *name) {
  sigprocmask(SIG_UNBLOCK, &package.awaited, NULL);
  const char *failed = exec_script((char *[]){package.script, verb, name, NULL});
  fprintf(stderr, "%s: cannot %s: %s\n", package.script, failed, strerror(errno));
  _exit(SERVICE_NOT_RUN);
}

/* The script's exit code, or CALL_ABORTED. It stays in our process group, so koi's signals reach it. */
static int call_script(char *verb, char *name, uint64_t limit) {
  int status = 0;
  if (package.terminated) return CALL_ABORTED;
  pid_t child = must(fork(), "fork");
  if (child == 0) become_control_script(verb, name);
  if (!await_child(child, limit, &status)) {
    kill(getpgrp() == getpid() ? 0 : child, SIGTERM);
    if (!await_child(child, SECOND, &status)) kill(child, SIGKILL);
    fprintf(stderr, "`%s` did not end within %g s and was killed\n", verb, (double) limit / (double) SECOND);
    return CALL_ABORTED;
  }
  if (WIFSIGNALED(status)) fprintf(stderr, "`%s` was ended by signal %d\n", verb, WTERMSIG(status));
  return WIFEXITED(status) && !package.terminated ? WEXITSTATUS(status) : CALL_ABORTED;
}

/* For a status that is neither up, down nor degraded. */
static int unusable_status(int code) {
  if (code == CALL_ABORTED) return SERVICE_FAILED;
  fprintf(stderr, "`status` exited with %d (critical)\n", code);
  return SERVICE_CRITICAL;
}

/* On the owner. A degraded package is asked again every pace, and has failed when that lasts for timeout. */
static int monitor_package(void) {
  uint64_t deadline = 0;
  for (;;) {
    int code = call_script("status", NULL, package.timeout);
    if (code == PACKAGE_UP) return SERVICE_MASTER;
    if (code == PACKAGE_DOWN) return fprintf(stderr, "`status` says that it is down\n"), SERVICE_FAILED;
    if (code != PACKAGE_DEGRADED) return unusable_status(code);
    uint64_t t = read_clock(CLOCK_MONOTONIC);
    if (deadline == 0) {
      deadline = t + package.timeout;
      fprintf(stderr, "`status` says that it is degraded\n");
    } else if (t >= deadline) {
      fprintf(stderr, "it stayed degraded for %g s\n", (double) package.timeout / (double) SECOND);
      return SERVICE_FAILED;
    }
    uint64_t next = t + package.pace < deadline ? t + package.pace : deadline;
    while (!package.terminated && read_clock(CLOCK_MONOTONIC) < next) await_signal(next);
  }
}

/* Whether it is down. Degraded means that a part of it is up, which confirms no demotion (SAFETY R5). */
static int probe_package(void) {
  int code = call_script("status", NULL, package.timeout);
  if (code == PACKAGE_DOWN) return SERVICE_SLAVE;
  return code == PACKAGE_UP || code == PACKAGE_DEGRADED ? SERVICE_MASTER : unusable_status(code);
}

/* A script without the verb that refuses unknown ones: it never says "fence", and refuses another alike. */
static bool lacks_fence(int code) {
  static char text[1 << 20];
  size_t length = read_text(package.script, text, sizeof text);
  bool whole = length > 0 && length < sizeof text - 1;
  return code != CALL_ABORTED && whole && memmem(text, length, "fence", 5) == NULL &&
      call_script("koi-unknown-verb", NULL, package.timeout) == code;
}

static int step_failed(const char *verb, int code) {
  if (code != CALL_ABORTED) fprintf(stderr, "`%s` exited with %d, so `start` was not run\n", verb, code);
  return SERVICE_FAILED;
}

static int start_package(void) {
  bool fence = getenv("KOI_PACKAGE_FENCE") != NULL; /* an earlier owner never confirmed its stop */
  unsetenv("KOI_PACKAGE_FENCE");
  int code = call_script("status", NULL, package.timeout);
  if (code == PACKAGE_UP || code == PACKAGE_DEGRADED) {
    fprintf(stderr, "`status` says that it is not down: stopping it first\n");
    if ((code = call_script("stop", NULL, package.stop_timeout)) != 0) return step_failed("stop", code);
  } else if (code != PACKAGE_DOWN) {
    return unusable_status(code);
  }
  if (fence) {
    /* Scripts exit with 0 on verbs that they do not know, so its success proves nothing: the lease does. */
    code = call_script("fence", NULL, package.timeout);
    if (code != 0 && !lacks_fence(code)) return step_failed("fence", code);
  }
  code = call_script("start", NULL, package.start_timeout);
  return code == CALL_ABORTED || code == SERVICE_CRITICAL ? SERVICE_FAILED : code;
}

/* For each name the script's output, a zero byte, '1' if it exited with 0 or else '0', and a zero byte. */
static int echo_parameters(char **names) {
  if (getpgrp() != getpid()) must(setsid(), "make a session");
  must(fall_back(), "take normal priority");
  for (; *names != NULL; names++) {
    int code = call_script("echo", *names, 5 * SECOND);
    if (code == CALL_ABORTED || code == SERVICE_NOT_RUN) return SERVICE_FAILED;
    must((int) write(1, (char[]){0, code == 0 ? '1' : '0', 0}, 3), "write");
  }
  return 0;
}

int adapt_package(int count, char **words) {
  const char *verb = words[0];
  package.script = words[1];
  if (strcmp(verb, "nothing") == 0) return 0;
  if (access(package.script, X_OK) != 0) {
    fprintf(stderr, "cannot execute %s: %s\n", package.script, strerror(errno));
    return SERVICE_NOT_RUN;
  }
  sigemptyset(&package.awaited);
  sigaddset(&package.awaited, SIGCHLD);
  sigaddset(&package.awaited, SIGTERM);
  must(sigprocmask(SIG_BLOCK, &package.awaited, NULL), "block signals");
  if (strcmp(verb, "echo") == 0) return echo_parameters(words + 2);
  if (count == 6) {
    uint64_t *spans[] = {&package.timeout, &package.start_timeout, &package.stop_timeout, &package.pace};
    for (int i = 0; i < 4; i++) *spans[i] = strtoull(words[2 + i], NULL, 10) * MILLI;
    if (strcmp(verb, "standby") == 0) return SERVICE_SLAVE;
    if (strcmp(verb, "start") == 0) return start_package();
    if (strcmp(verb, "monitor") == 0) return monitor_package();
    if (strcmp(verb, "probe") == 0) return probe_package();
    if (strcmp(verb, "stop") == 0) become_control_script("stop", NULL); /* whoever ran us keeps the time */
  }
  fprintf(stderr, "koi-guard package: unknown verb or wrong number of arguments; see guard/README.md\n");
  return 2;
}
