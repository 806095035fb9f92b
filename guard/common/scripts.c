#define _GNU_SOURCE
#include "scripts.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>

#include "census.h"
#include "frames.h"
#include "oom.h"
#include "trees.h"

bool parse(char *body, size_t length, struct order *order) {
  if (length < 5 || body[length - 1] != 0) return false;
  uint32_t arguments = number(body);
  order->folder = body + 4;
  order->arguments = order->words;
  size_t count = 0;
  for (char *next = strchr(order->folder, 0) + 1; next < body + length; next = strchr(next, 0) + 1) {
    if (count == arguments) order->words[count++] = NULL;
    if (count > WORDS) return false;
    order->words[count++] = next;
  }
  if (count == arguments) order->words[count++] = NULL;
  order->words[count] = NULL;
  if (arguments == 0 || arguments >= count) return false;
  order->variables = order->words + arguments + 1;
  return true;
}

int go_ahead(int priority, int flags) {
  return sched_setscheduler(0, SCHED_RR | flags, &(struct sched_param){priority});
}

int let_daemon_pass(void) {
  struct sched_param p;
  int policy = sched_getscheduler(0);
  if (policy < 0 || sched_getparam(0, &p) != 0) return -1;
  if (p.sched_priority-- < 2) return 0;
  return sched_setscheduler(0, policy, &p);
}

int fall_back(void) {
  int policy = sched_getscheduler(0);
  bool ahead = policy == SCHED_RR || policy == SCHED_FIFO;
  return ahead ? sched_setscheduler(0, SCHED_OTHER, &(struct sched_param){0}) : policy;
}

bool is_address_step(const struct order *order) {
  char **word = order->arguments;
  if (strcmp(word[0], "/proc/self/exe") != 0 || word[1] == NULL || word[2] == NULL) return false;
  if (strcmp(word[1], "vip") == 0) return strcmp(word[2], "watch") != 0;
  return strcmp(word[1], "remove") == 0 && word[2][0] != '/';
}

void step(int result, const char *what, struct failure *failure) {
  if (result >= 0) return;
  *failure = (struct failure){what, errno};
  _exit(127);
}

pid_t fork_into(const struct seat *s) {
  char own[16] = "", name[16];
  if (s->cell == NULL) return fork();
  note_fork(s->cell);
  beat(); /* hundreds of groups may fork in one turn */
  snprintf(name, sizeof name, "koi-enter-%u.%u", (unsigned) (s->cell - board->cells) % CELLS, s->tree % 4u);
  if (prctl(PR_GET_NAME, own) != 0 || prctl(PR_SET_NAME, name) != 0) return -1;
  pid_t pid = fork();
  int error = errno;
  if (pid != 0) prctl(PR_SET_NAME, own);
  errno = error;
  return pid;
}

void sit(const struct seat *s, struct failure *failure) {
  static char mark[256];
  bool joined = board->mode == 2;
  for (int tries = 0; !joined && tries < 10; tries++) { /* who tidies may remove it under us */
    make_tree(s);
    joined = write_text(tree_path(s->cell, tree_name(s), "cgroup.procs"), "0");
  }
  step(joined ? 0 : -1, "join its tree", failure);
  snprintf(mark, sizeof mark, "KOI_TREE=%.63s/%.127s/%s", board->node, s->cell->group, tree_name(s));
  step(putenv(mark), "set its environment", failure);
  atomic_thread_fence(memory_order_seq_cst);
  errno = me < 0 ? refusal(s) : 0;
  const char *held = "begin what was cut off";
  if (errno == ETIME) held = "begin what promotes: its lease has lapsed";
  if (errno == ENOTCONN) held = "begin what promotes: not both guards are armed and on time";
  step(errno == 0 ? 0 : -1, held, failure);
}

/* `koi service refresh` locks a service's stamp while it replaces the files, so that no script starts with
   some of either release (ScriptPause.java). That takes milliseconds; one that hangs is given a second. */
static void await_refresh(void) {
  int stamp = open(".template", O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  if (stamp < 0) return;
  for (int tries = 0; tries < 200; tries++) {
    struct flock lock = {.l_type = F_RDLCK, .l_whence = SEEK_SET};
    if (fcntl(stamp, F_GETLK, &lock) != 0 || lock.l_type == F_UNLCK) break;
    nanosleep(&(struct timespec){.tv_nsec = 5000000}, NULL);
  }
  close(stamp);
}

_Noreturn void become(const struct order *order, int output, const struct seat *seat,
    struct failure *failure) {
  step(setsid(), "make its own session", failure);
  if (!is_address_step(order)) step(fall_back(), "take normal priority", failure);
  if (seat->cell != NULL) sit(seat, failure);
  drop_oom_protection();
  step(dup2(null_device, 0), "arrange its input", failure);
  step(dup2(output, 1), "arrange its output", failure);
  step(dup2(output, 2), "arrange its output", failure);
  step((int) syscall(SYS_close_range, 3u, ~0u, 0u), "close descriptors", failure);
  for (int i = 1; i < NSIG; i++) { /* as a shell has them: the daemon may ignore some, we block all */
    if (signal(i, SIG_DFL) == SIG_ERR && errno != EINVAL) step(-1, "reset signals", failure);
  }
  sigset_t none;
  sigemptyset(&none);
  step(sigprocmask(SIG_SETMASK, &none, NULL), "unblock signals", failure);
  step(chdir(order->folder), "enter its folder", failure);
  if (me < 0) await_refresh(); /* a guard has no time to wait */
  static char guard[48]; /* for scripts that call `koi-guard remove`, whichever version is installed by now */
  snprintf(guard, sizeof guard, "KOI_GUARD=/proc/%d/exe", (int) getppid());
  step(putenv(guard), "set its environment", failure);
  if (is_address_step(order)) step(setenv("KOI_VIP_RECORDS", run_dir, 1), "set its environment", failure);
  for (char **v = order->variables; *v != NULL; v++) step(putenv(*v), "set its environment", failure);
  step(-1, exec_script(order->arguments), failure);
  abort();
}

bool reap(void (*ended)(pid_t, int)) {
  for (;;) {
    int status;
    pid_t pid = waitpid(-1, &status, WNOHANG);
    if (pid == 0 || (pid < 0 && errno == ECHILD)) return pid == 0;
    if (pid < 0) die("wait for children");
    ended(pid, status);
  }
}
