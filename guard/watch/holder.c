#define _GNU_SOURCE
#include "holder.h"

#include <linux/limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "../common/frames.h"
#include "../common/trees.h"

static const char holder_name[] = "koi-guard-hold";
pid_t holder;

int hold(void) {
  prctl(PR_SET_NAME, holder_name);
  for (;;) pause();
  return 0;
}

static _Noreturn void become_holder(int file) {
  /* Without cgroups, a descendant of a guard that names no tree is killed by every cut. */
  static char mark[] = "KOI_TREE=watchdog";
  prctl(PR_SET_NAME, holder_name);
  bool ready = putenv(mark) == 0 && setsid() >= 0 && dup2(file, 0) == 0 && dup2(null_device, 1) == 1
      && dup2(null_device, 2) == 2;
  if (ready) execl("/proc/self/exe", "koi-guard", "hold", run_dir, (char *) NULL);
  _exit(1);
}

bool ensure_holder(int file) {
  if (holder != 0) return true;
  pid_t pid = fork();
  if (pid == 0) become_holder(file);
  holder = pid > 0 ? pid : 0;
  return pid > 0;
}

void stop_holder(void) {
  if (holder != 0) kill(holder, SIGKILL); /* not reaped yet, so the pid is its own */
  holder = 0;
}

static bool is_orphaned_holder(pid_t pid) {
  static char line[PATH_MAX + 32];
  struct process p;
  if (read_process(pid, &p) != 1 || strcmp(p.name, holder_name) != 0 || is_ours(p.parent)) return false;
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t length = read_text(path, line, sizeof line), start = sizeof "koi-guard" + sizeof "hold";
  return length > start && strcmp(line + start, run_dir) == 0;
}

void kill_orphaned_holders(void) {
  rewind_proc();
  for (pid_t pid; (pid = next_pid()) != 0;) {
    board->guards[me].beat = read_clock(CLOCK_BOOTTIME); /* thousands of processes take their time */
    int handle = is_orphaned_holder(pid) ? handle_of(pid) : -1;
    if (handle < 0) continue;
    if (is_orphaned_holder(pid)) kill_through(handle); /* the pid may have changed hands */
    close(handle);
  }
}
