#define _GNU_SOURCE
#include "freezer.h"

#include <fcntl.h>
#include <linux/sched.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../common/frames.h"
#include "../common/slices.h"
#include "../common/suspension_word.h"
#include "../common/trees.h"
#include "armed.h"
#include "emergency.h"

static const char *path_in(const struct watch *w, enum tree tree, const char *file) {
  struct seat seat = seat_of(w, tree);
  return tree_path(seat.cell, tree_name(&seat), file);
}

/* A missing tree is made, so that a launch that is under way finds it frozen. */
static void write_in(const struct watch *w, enum tree tree, const char *file, const char *text) {
  struct seat seat = seat_of(w, tree);
  for (int tries = 0; tries < 10; tries++) { /* the other guard may remove an empty tree */
    make_tree(&seat);
    if (write_text(path_in(w, tree, file), text)) return;
  }
  _exit(FREEZER_NO_CGROUP);
}

static bool is_frozen(const struct watch *w, enum tree tree) {
  char events[256];
  read_text(path_in(w, tree, "cgroup.events"), events, sizeof events);
  return strstr(events, "frozen 1") != NULL;
}

/* A process that waits for a disk is reported only afterwards. The guards end this wait at their deadline. */
static void await_frozen(const struct watch *w, enum tree tree) {
  while (!is_frozen(w, tree)) nanosleep(&(struct timespec){0, MILLI}, NULL);
}

/* SAFETY S8: the unit that this job would remove, which is frozen instead; NULL if it is no such job. */
static const char *unit_of(const struct job *j) {
  static const char *const kinds[] = {".service", ".socket", ".timer", ".path", ".target"};
  static struct order order;
  if (j->command[LEFTOVER] == NULL) return NULL;
  if (!parse((char *) j->command[LEFTOVER] + COMMAND, j->size[LEFTOVER] - COMMAND, &order)) return NULL;
  char **words = order.arguments;
  if (words[1] == NULL || strcmp(words[1], "remove") != 0 || words[2] == NULL) return NULL;
  const char *suffix = strchr(words[2], '/') == NULL ? strrchr(words[2], '.') : NULL;
  for (size_t i = 0; suffix != NULL && i < sizeof kinds / sizeof *kinds; i++) {
    if (strcmp(suffix, kinds[i]) == 0) return words[2];
  }
  return NULL;
}

static void change_slices(const struct watch *w, bool (*change)(const char *unit)) {
  EACH_JOB(j, w) {
    const char *unit = unit_of(j);
    if (unit != NULL && !change(unit)) _exit(FREEZER_NO_CGROUP);
  }
}

static bool await_slice(const char *unit) {
  while (!slice_reports(unit, "frozen 1")) nanosleep(&(struct timespec){0, MILLI}, NULL);
  return true;
}

bool has_units(const struct watch *w) {
  EACH_JOB(j, w) if (unit_of(j) != NULL) return true;
  return false;
}

void kill_slices(const struct watch *w) {
  EACH_JOB(j, w) {
    const char *unit = unit_of(j);
    if (unit != NULL) kill_slice(unit);
  }
}

/* The child of a later state thaws only after the state has changed. */
bool kill_thawed_slices(const struct watch *w, uint64_t suspension) {
  bool found = false;
  EACH_JOB(j, w) {
    const char *unit = unit_of(j);
    if (unit == NULL || is_slice_frozen(unit)) continue;
    if (!is_same_state(cell_of(w)->suspension, suspension) || cell_of(w)->phase != ARMED) break;
    kill_slice(unit);
    found = true;
  }
  return found;
}

static void remove_leftovers(const struct watch *w) {
  static struct order order;
  EACH_JOB(j, w) {
    if (j->command[LEFTOVER] == NULL || unit_of(j) != NULL) continue;
    bool parsed = parse((char *) j->command[LEFTOVER] + COMMAND, j->size[LEFTOVER] - COMMAND, &order);
    pid_t pid = parsed ? fork() : -1;
    if (pid == 0) become(&order, null_device, &(struct seat){0}, &(struct failure){0});
    int status;
    if (pid < 0 || waitpid(pid, &status, 0) != pid || status != 0) _exit(FREEZER_ADDRESS_LEFT);
  }
}

/* SAFETY S3: a database that is still in the kernel freezes before it can acknowledge anything more. The
   system call of an archiver, a promote or a user's program may itself have effects on other machines. */
static void complete_suspension(const struct watch *w, uint64_t suspension) {
  enum suspension_scope scope = scope_in(suspension);
  bool writes_locally = scope == BASE_TREE && (suspension & SUSPENSION_LOCAL_WRITES) != 0;
  bool awaits_epoch = !writes_locally || (suspension & SUSPENSION_NO_COMMANDS) == 0 || has_running_promote(w);
  if (awaits_epoch && !is_frozen(w, PROMOTED)) {
    remove_leftovers(w);
    await_frozen(w, PROMOTED); /* until then a promote may add an address */
  }
  remove_leftovers(w);
  if (scope >= BASE_TREE && !writes_locally) await_frozen(w, BASE);
  change_slices(w, await_slice);
  if (scope != DECLARED_TREES) return;
  proc.file = open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC); /* the guard's has a shared position */
  if (proc.file < 0 || escapes_freezing()) _exit(FREEZER_ESCAPED);
}

/* It has joined the tree FREEZER, so whoever changes the state after this check kills it before acting. */
static void act(const struct watch *w, uint64_t suspension) {
  struct cell *c = cell_of(w);
  bool thaws = state_in(suspension) == RESUMING;
  atomic_thread_fence(memory_order_seq_cst);
  if (c->epoch != w->epoch || c->phase != ARMED || !is_same_state(c->suspension, suspension)) return;
  if (thaws && lease_age(c) >= w->soft) return;
  /* A script that finds a frozen slice ends its unit, so no script runs while one is frozen. */
  if (thaws) change_slices(w, thaw_slice);
  write_in(w, PROMOTED, "cgroup.freeze", thaws ? "0" : "1");
  if (scope_in(suspension) >= BASE_TREE) write_in(w, BASE, "cgroup.freeze", thaws ? "0" : "1");
  if (!thaws) change_slices(w, freeze_slice);
  /* The word is read again, because the daemon may have withdrawn LOCAL_WRITES before the freeze. */
  if (!thaws) complete_suspension(w, c->suspension);
  for (uint64_t seen; is_same_state(seen = c->suspension, suspension);) {
    change_state(c, seen, thaws ? RUNNING : SUSPENDED);
  }
}

/* Moving a process to a cgroup waits for RCU, which can take longer than a short lease allows. */
static pid_t fork_in_tree(const struct watch *w) {
  struct seat seat = seat_of(w, FREEZER);
  make_tree(&seat);
  int tree = open(path_in(w, FREEZER, ""), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (tree < 0) return -1;
  struct clone_args arguments = {.flags = CLONE_INTO_CGROUP, .exit_signal = SIGCHLD, .cgroup = (__u64) tree};
  pid_t pid = (pid_t) syscall(SYS_clone3, &arguments, sizeof arguments);
  close(tree);
  return pid;
}

pid_t start_freezer(const struct watch *w, uint64_t suspension) {
  pid_t guard = getpid(), pid = fork_in_tree(w);
  bool joined = pid >= 0;
  if (!joined) pid = fork(); /* containers often forbid clone3 */
  if (pid > 0 && sched_getscheduler(0) == (SCHED_RR | SCHED_RESET_ON_FORK)) {
    sched_setscheduler(pid, SCHED_RR, &(struct sched_param){9});
  }
  if (pid != 0) return pid;
  during_work = NULL;
  /* It has the guard's pipes, whose end tells the daemon that the guard is gone. */
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != guard) _exit(FREEZER_DONE);
  if (!joined) write_in(w, FREEZER, "cgroup.procs", "0");
  act(w, suspension);
  _exit(FREEZER_DONE);
}
