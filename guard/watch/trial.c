#define _GNU_SOURCE
#include "trial.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../common/frames.h"
#include "../common/scripts.h"
#include "../common/trees.h"
#include "armed.h"

enum { TRIAL_BYTES = 64 * 1024 }; /* more than an ordinary group hands over */

static pid_t child;
static struct failure *failure; /* in the trial's memory, which the child shares */

static void answer(const char *failed_step, int error) {
  char text[200] = "";
  if (failed_step != NULL) snprintf(text, sizeof text, "cannot %s: %s", failed_step, strerror(error));
  if (failure != NULL) munmap(failure, TRIAL_BYTES);
  failure = NULL;
  child = 0;
  say('T', watches, text, strlen(text));
}

static _Noreturn void become_shell(void) {
  static char *words[] = {"/bin/sh", "-c", ":", NULL, "KOI_TREE=-", NULL};
  static struct order order = {.folder = "/", .arguments = words, .variables = words + 4};
  step(prctl(PR_SET_PDEATHSIG, SIGKILL), "follow its guard", failure);
  if (board->mode == 1) {
    mkdir(guards_cgroup(""), 0755);
    const char *cgroup = guards_cgroup(me == 0 ? ".trial-0" : ".trial-1");
    step(mkdir(cgroup, 0755) == 0 || errno == EEXIST ? rmdir(cgroup) : -1, "make a cgroup", failure);
  }
  become(&order, null_device, &(struct seat){0}, failure);
}

void begin_trial(void) {
  if (child != 0) return;
  int file = open("/", O_RDONLY | O_CLOEXEC);
  if (file >= 0) close(file);
  if (file >= 0) failure = memory(TRIAL_BYTES);
  if (failure != NULL) child = fork();
  if (failure != NULL && child == 0) become_shell();
  if (child <= 0) answer(file < 0 ? "open a file" : failure == NULL ? "get memory" : "fork", errno);
}

bool end_trial(pid_t pid, int status) {
  if (pid != child) return false;
  if (failure->step != NULL) answer(failure->step, failure->error);
  else answer(status == 0 ? NULL : "run /bin/sh to its end", WIFSIGNALED(status) ? EINTR : ENOEXEC);
  return true;
}
