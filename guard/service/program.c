/*
 * Type run: a program that stays in the foreground. Arguments: LOCK_FILE FOLDER PROGRAM ARGUMENT...
 *
 * `start` leaves a supervisor, the program's parent, which holds a lock on the file as long as the program or
 * a descendant lives. The kernel names the holder of a lock, so there is no pid file that could be stale.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../common/base.h"
#include "../common/exec.h"
#include "types.h"
#include "user.h"

enum { KILL_NOW = SIGUSR1 }; /* to the supervisor; SIGTERM it passes on */

/* The supervisor's pid; 0 if there is none, -1 if that cannot be told. */
static pid_t find_supervisor(const char *path) {
  struct flock lock = {.l_type = F_RDLCK};
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0 && errno == ENOENT) return 0;
  int result = file < 0 ? -1 : fcntl(file, F_GETLK, &lock);
  if (result < 0) fprintf(stderr, "cannot inspect %s: %s\n", path, strerror(errno));
  if (file >= 0) close(file);
  if (result < 0) return -1;
  return lock.l_type == F_UNLCK ? 0 : lock.l_pid > 0 ? lock.l_pid : -1;
}

/* A pidfd of the supervisor; -1 with ESRCH if there is none. The second look rules out a reused pid. */
static int open_supervisor(const char *path) {
  pid_t pid = find_supervisor(path);
  if (pid <= 0) return errno = pid == 0 ? ESRCH : EIO, -1;
  int process = (int) syscall(SYS_pidfd_open, pid, 0);
  if (process < 0 || find_supervisor(path) == pid) return process;
  close(process);
  return errno = ESRCH, -1;
}

static bool ends_within(int process, int millis) {
  struct pollfd ended = {process, POLLIN, 0};
  int ready;
  while ((ready = poll(&ended, 1, millis)) < 0 && errno == EINTR) continue;
  return ready > 0;
}

static _Noreturn void become_program(const struct request *r, pid_t supervisor, int failure) {
  char **command = r->arguments + 2;
  sigset_t none;
  sigemptyset(&none);
  must(sigprocmask(SIG_SETMASK, &none, NULL), "unblock signals");
  must(setpgid(0, 0), "make a process group");
  if (chdir(r->arguments[1]) != 0) {
    fprintf(stderr, "cannot enter %s: %s\n", r->arguments[1], strerror(errno));
    _exit(NOT_RUN);
  }
  switch_user(r->user);
  /* After the change of user, which clears it. Without the lock the program would count as stopped. */
  must(prctl(PR_SET_PDEATHSIG, SIGKILL), "follow the supervisor");
  if (getppid() != supervisor) _exit(NOT_RUN);
  must((int) write(failure, "x", 1), "report"); /* one byte alone means that exec succeeded */
  const char *failed = "execute it";
  if (strchr(command[0], '/') == NULL) execvp(command[0], command);
  else failed = exec_script(command);
  fprintf(stderr, "%s: cannot %s: %s\n", command[0], failed, strerror(errno));
  must((int) write(failure, "!", 1), "report");
  _exit(NOT_RUN);
}

/* Orphans become our children, so this reaches descendants that left the process group as well. */
static void kill_descendants(void) {
  char path[64], list[4096];
  snprintf(path, sizeof path, "/proc/self/task/%d/children", (int) getpid());
  while (read_text(path, list, sizeof list) > 0) {
    char *next = list, *end = NULL;
    for (long pid; (pid = strtol(next, &end, 10)) > 0 && *end == ' '; next = end) kill((pid_t) pid, SIGKILL);
    if (wait(NULL) < 0 && errno == ECHILD) return;
  }
}

/* Passes signals on until the program has ended. It is not reaped, so that its group's id stays its own. */
static siginfo_t await_program(pid_t program, const sigset_t *signals) {
  for (;;) {
    siginfo_t child = {0};
    must(waitid(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT), "wait for the program");
    if (child.si_pid == program) return child;
    if (child.si_pid != 0) {
      waitpid(child.si_pid, NULL, 0);
      continue;
    }
    int received = sigwaitinfo(signals, NULL);
    if (received != SIGTERM && received != KILL_NOW) continue;
    int sent = received == SIGTERM ? SIGTERM : SIGKILL;
    if (kill(-program, sent) != 0 || sent == SIGKILL) kill(program, sent);
  }
}

static _Noreturn void supervise(const struct request *r, int lock_file, int failure) {
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGCHLD);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, KILL_NOW);
  sigaddset(&signals, SIGPIPE);
  must(sigprocmask(SIG_BLOCK, &signals, NULL), "block signals");
  must(fcntl(lock_file, F_SETLK, &(struct flock){.l_type = F_WRLCK}), "lock the service's file");
  must(ftruncate(lock_file, 0), "empty the service's file");
  must(prctl(PR_SET_CHILD_SUBREAPER, 1), "adopt orphans");
  pid_t self = getpid(), program = must(fork(), "fork");
  if (program == 0) become_program(r, self, failure);
  close(failure);
  siginfo_t end = await_program(program, &signals);
  kill(-program, SIGKILL);
  kill_descendants();
  const char *how = end.si_code == CLD_EXITED ? "exited with code" : "was ended by signal";
  dprintf(lock_file, "%s %s %d", r->arguments[2], how, end.si_status);
  _exit(0);
}

static int open_lock_file(const char *path) {
  char folder[4096];
  snprintf(folder, sizeof folder, "%s", path);
  char *slash = strrchr(folder, '/');
  if (slash != NULL) *slash = 0, mkdir(folder, 0700); /* a failure shows in the next step */
  int file = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
  if (file < 0) fprintf(stderr, "cannot create %s: %s\n", path, strerror(errno));
  return file;
}

static int start_program(const struct request *r) {
  pid_t running = find_supervisor(r->arguments[0]);
  if (running != 0) return running > 0 ? 0 : STATE_FAILED;
  int lock_file = open_lock_file(r->arguments[0]), ends[2];
  if (lock_file < 0) return STATE_FAILED;
  must(pipe2(ends, O_CLOEXEC), "make a pipe");
  pid_t supervisor = must(fork(), "fork");
  if (supervisor == 0) close(ends[0]), supervise(r, lock_file, ends[1]);
  close(lock_file);
  close(ends[1]);
  int reported = 0;
  for (char byte; read(ends[0], &byte, 1) == 1;) reported++;
  close(ends[0]);
  if (reported == 1) return 0;
  await_exit(supervisor, "the supervisor");
  return STATE_FAILED;
}

/* SIGTERM, and SIGKILL when three quarters of the time are over, so that the stop still confirms. */
static int stop_program(const struct request *r) {
  int process = open_supervisor(r->arguments[0]);
  if (process < 0) return errno == ESRCH ? 0 : STATE_FAILED;
  uint64_t millis = r->timeout / MILLI;
  const char *deadline = getenv("KOI_DEADLINE_MS");
  if (deadline != NULL && strtoull(deadline, NULL, 10) < millis) millis = strtoull(deadline, NULL, 10);
  int grace = millis / 4 * 3 > INT32_MAX ? INT32_MAX : (int) (millis / 4 * 3);
  syscall(SYS_pidfd_send_signal, process, SIGTERM, NULL, 0);
  if (!ends_within(process, grace)) {
    fprintf(stderr, "%s did not end within %d ms of SIGTERM and is killed\n", r->arguments[2], grace);
    syscall(SYS_pidfd_send_signal, process, KILL_NOW, NULL, 0);
  }
  bool ended = ends_within(process, -1);
  close(process);
  return ended ? 0 : STATE_FAILED;
}

static int watch_program(const char *path) {
  int process = open_supervisor(path);
  if (process < 0) return errno == ESRCH ? 0 : STATE_FAILED;
  ends_within(process, -1);
  close(process);
  return 0;
}

static int program_state(const struct request *r) {
  pid_t supervisor = find_supervisor(r->arguments[0]);
  name_server(supervisor);
  if (supervisor != 0) return supervisor > 0 ? STATE_RUNNING : STATE_FAILED;
  char ending[512];
  if (strcmp(r->verb, "monitor") != 0) return STATE_STOPPED;
  /* The output is not quoted, because not everyone who reads the status may read the log. */
  if (read_text(r->arguments[0], ending, sizeof ending) > 0)
    fprintf(stderr, "%s; see `%s`\n", ending, logs_command());
  else fprintf(stderr, "%s does not run\n", r->arguments[2]);
  return STATE_STOPPED;
}

int control_program(const struct request *r) {
  if (strcmp(r->verb, "start") == 0) return start_program(r);
  if (strcmp(r->verb, "stop") == 0) return stop_program(r);
  return strcmp(r->verb, "watch") == 0 ? watch_program(r->arguments[0]) : program_state(r);
}
