#define _GNU_SOURCE
#include "emergency.h"

#include <endian.h>
#include <errno.h>
#include <grp.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "../common/census.h"
#include "../common/frames.h"
#include "../common/suspension_word.h"
#include "armed.h"

uint64_t phase_of(const struct watch *w) { return cell_of(w)->phase; }

bool has_running_promote(const struct watch *w) {
  return (uint16_t) board->promotes[w - watches] != 0;
}

bool left_in(const struct watch *w, enum tree t) {
  uint64_t suspension = cell_of(w)->suspension;
  if (t == ALL && state_in(suspension) == SUSPENDED) { /* SAFETY S5: only what is frozen */
    bool left = left_in(w, FREEZER);
    left |= left_in(w, PROMOTED);
    return (scope_in(suspension) >= BASE_TREE && left_in(w, BASE)) || left;
  }
  struct seat seat = seat_of(w, t);
  return inhabited_in_round(&seat, true, t == PROMOTED ? w->ending : w->latched);
}

bool move(const struct watch *w, uint64_t from, uint64_t to) {
  if (!atomic_compare_exchange_strong(&cell_of(w)->phase, &from, to)) return false;
  say('P', w, &(uint64_t[]){htobe64(w->epoch), htobe64(to)}, 16);
  return true;
}

void kill_job(const struct job *j) {
  if (j->pid != 0 && kill(-j->pid, SIGKILL) != 0) kill(j->pid, SIGKILL); /* may not have its session yet */
}

/* Appends KOI_DEADLINE_MS, so that it replaces a value that was handed over. */
static void add_deadline(struct order *order, const struct watch *w, const struct job *j) {
  static char variable[48];
  uint64_t end = j->until < w->stage_end ? j->until : w->stage_end, elapsed = since(w->t0, now());
  unsigned long long millis = end > elapsed ? (end - elapsed) / MILLI : 0;
  snprintf(variable, sizeof variable, "KOI_DEADLINE_MS=%llu", millis);
  char **last = order->variables;
  while (*last != NULL) last++;
  last[0] = variable;
  last[1] = NULL;
}

/* Tells `koi-guard remove` that it may kill, and how long the cut lasts yet. */
static void add_cut_time(const struct watch *w, struct failure *failure) {
  static char variable[48];
  uint64_t elapsed = since(w->t0, now());
  unsigned long long millis = w->end > elapsed ? (w->end - elapsed) / MILLI : 0;
  snprintf(variable, sizeof variable, "KOI_CUT_MS=%llu", millis);
  step(putenv(variable), "set its environment", failure);
}

/* No tree's kill reaches it, so it dies with its guard: it must not remove what a later epoch adds. */
static void stay_outside_trees(pid_t guard, struct failure *failure) {
  static char mark[] = "KOI_TREE=-";
  step(putenv(mark), "set its environment", failure);
  step(prctl(PR_SET_PDEATHSIG, SIGKILL), "follow its guard", failure);
  step(getppid() == guard ? 0 : (errno = ESRCH, -1), "follow its guard", failure);
}

/* Runs the file that is at the path now, also if it was replaced since the promotion (SAFETY R5). */
static _Noreturn void become_command(const struct watch *w, const struct seat *seat, struct job *j,
    pid_t guard) {
  static struct order order;
  enum kind kind = j->kind;
  unsigned char *body = j->command[kind];
  struct failure *failure = &j->failure;
  uint32_t user = number(body + 8), group = number(body + 12);
  step(parse((char *) body + COMMAND, j->size[kind] - COMMAND, &order) ? 0 : -1, "read its command", failure);
  write_text("/proc/self/oom_score_adj", "0");
  if (seat->tree == NO_TREE) stay_outside_trees(guard, failure);
  else sit(seat, failure);
  if (w->stage >= KILL_ALL) add_cut_time(w, failure);
  if (group != UINT32_MAX) step(setgroups(0, NULL) | setgid(group), "change its group", failure);
  if (user != UINT32_MAX) step(setuid(user), "change its user", failure);
  if (kind == DEMOTE) add_deadline(&order, w, j);
  become(&order, null_device, &(struct seat){0}, failure);
}

/* A guard's children start with normal priority. These go just behind the guard and ahead of the daemon,
   which may be why the lease lapsed: a step that is not done in time leaves the address. */
static void raise_address_step(const struct job *j, pid_t pid) {
  static struct order order;
  if (sched_getscheduler(0) != (SCHED_RR | SCHED_RESET_ON_FORK)) return;
  bool parsed = parse((char *) j->command[j->kind] + COMMAND, j->size[j->kind] - COMMAND, &order);
  if (parsed && is_address_step(&order)) sched_setscheduler(pid, SCHED_RR, &(struct sched_param){9});
}

pid_t start_job(const struct watch *w, struct job *j, enum tree tree) {
  struct seat seat = seat_of(w, tree);
  if (tree == NO_TREE) seat.cell = board->cells; /* cell 0 is no group's */
  pid_t guard = getpid();
  pid_t pid = fork_into(&seat); /* not at once into the job, whose memory the child shares */
  if (pid == 0) become_command(w, &seat, j, guard);
  if (pid > 0) raise_address_step(j, pid);
  return pid;
}

static void report_job(const struct watch *w, const struct job *j, int status) {
  static const char *const names[] = {"removal of leftover", "demote", "stop", "status"};
  char text[512];
  int index = (int) (j - w->jobs);
  if (j->failure.step != NULL) {
    const char *folder = (const char *) j->command[j->kind] + COMMAND + 4, *path = strchr(folder, 0) + 1;
    snprintf(text, sizeof text, "%s %d: %.256s did not run: cannot %s: %s", names[j->kind], index, path,
        j->failure.step, strerror(j->failure.error));
  } else if (WIFEXITED(status)) {
    snprintf(text, sizeof text, "%s %d: exit code %d", names[j->kind], index, WEXITSTATUS(status));
  } else {
    snprintf(text, sizeof text, "%s %d: killed by signal %d", names[j->kind], index, WTERMSIG(status));
  }
  say('M', w, text, strlen(text));
}

void end_job(pid_t pid, int status) {
  for (struct watch *w = watches; w < watches + CELLS; w++) {
    EACH_JOB(j, w) {
      if (j->pid != pid) continue;
      int code = j->failure.step != NULL ? NOT_STARTED : WIFEXITED(status) ? WEXITSTATUS(status) : KILLED;
      report_job(w, j, status);
      job_ended(w, j, code);
      return;
    }
  }
}

void latch(const struct watch *w) {
  uint64_t old = cell_of(w)->latch;
  while (old < w->epoch && !atomic_compare_exchange_weak(&cell_of(w)->latch, &old, w->epoch)) ;
}
