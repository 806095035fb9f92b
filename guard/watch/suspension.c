#define _GNU_SOURCE
#include "suspension.h"

#include <endian.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../common/suspension_word.h"
#include "../common/trees.h"
#include "armed.h"
#include "emergency.h"
#include "freezer.h"

#define LONGEST_WAIT_OF_SYSTEMD (3 * SECOND)
#define ORDINARY_WAIT_OF_SYSTEMD (20 * MILLI) /* for a process that is not frozen */

static uint64_t woke; /* CLOCK_BOOTTIME */

/* A guard that keeps stalling must still reach its deadline, so stalls in a row count as one. */
void read_loop_clock(void) {
  uint64_t before = at.boot;
  at = now();
  if (at.boot - before > board->k / 2 && at.boot - woke > 2 * board->k) woke = at.boot;
}

static uint64_t confirmation_deadline(const struct watch *w) {
  uint64_t awake = at.boot - woke, then = w->elapsed > awake ? w->elapsed - awake : 0;
  uint64_t extended = then + (then < w->cut ? (w->cut - then) / 2 : w->cut - w->hard);
  return then >= w->soft && extended > w->hard ? extended : w->hard;
}

/* The daemon reads the state from the cell. */
static void wake_daemon(const struct watch *w) {
  say('P', w, &(uint64_t[]){htobe64(w->epoch), htobe64(phase_of(w))}, 16);
}

/* Its scripts and removals may need systemd, and nothing but its lease bounds what it still does. */
static bool is_ending_unfrozen(const struct watch *w) {
  if (w->epoch == 0 || w->count == 0 || is_suspended(w) || phase_of(w) == CONFIRMED) return false;
  bool runs = state_in(cell_of(w)->suspension) == RUNNING;
  bool suspends = !runs || (cell_of(w)->suspension & SUSPENSION_PERMIT) != 0;
  return phase_of(w) != ARMED || (!suspends && w->elapsed >= w->soft);
}

static bool is_systemd_needed(void) {
  for (const struct watch *w = watches; w < watches + CELLS; w++) {
    if (is_ending_unfrozen(w)) return true;
  }
  return false;
}

/* From version 255, systemd does nothing else until a new process has executed its program. */
static bool keeps_systemd_waiting(struct watch *w) {
  char call[256] = "";
  if (has_units(w)) read_text("/proc/1/syscall", call, sizeof call);
  long number = call[0] >= '0' && call[0] <= '9' ? strtol(call, NULL, 10) : -1;
  if (number != SYS_clone3 && number != SYS_clone) w->systemd_waits = 0;
  else if (w->systemd_waits == 0) w->systemd_waits = at.boot;
  uint64_t waited = w->systemd_waits == 0 ? 0 : at.boot - w->systemd_waits;
  return waited >= LONGEST_WAIT_OF_SYSTEMD || (waited >= ORDINARY_WAIT_OF_SYSTEMD && is_systemd_needed());
}

/* SAFETY S8 */
static bool must_end_units(struct watch *w, uint64_t suspension) {
  const char *cause = kill_thawed_slices(w, suspension) ? "the slice of its unit was thawed"
      : keeps_systemd_waiting(w) ? "systemd is blocked by a process that it starts for its unit" : NULL;
  if (cause == NULL) return false;
  char text[256];
  snprintf(text, sizeof text, "%.64s cannot stay suspended, so it is killed: %s", cell_of(w)->group, cause);
  say('M', w, text, strlen(text));
  kill_slices(w);
  return true;
}

/* SAFETY S9: a release before W spares the machine its fencing. A guard that stood still cannot tell. */
static bool lacks_answer(const struct watch *w, uint64_t suspension) {
  bool awake_since_soft = at.boot - woke + w->soft > w->elapsed;
  return (suspension & SUSPENSION_NEEDS_ANSWER) != 0 && w->elapsed >= w->hard && awake_since_soft;
}

bool follow_suspension(struct watch *w, bool daemon_gone, bool *cut_due) {
  struct cell *c = cell_of(w);
  bool lapsed = w->elapsed >= w->soft, ends = w->forced || daemon_gone || c->phase != ARMED;
  uint64_t seen = c->suspension;
  while (lapsed && c->phase == ARMED) {
    bool permitted = (seen & SUSPENSION_PERMIT) != 0 && board->mode == 1 && !daemon_gone;
    if (state_in(seen) == RUNNING && !permitted) break;
    /* The daemon may have renewed and resumed since the loop read its clock. */
    if (lease_age(c) < w->soft) return *cut_due = ends, true;
    if (state_in(seen) == SUSPENDING || state_in(seen) == SUSPENDED) break;
    if (change_state(c, seen, SUSPENDING)) wake_daemon(w);
    seen = c->suspension;
  }
  if (state_in(seen) != SUSPENDED) w->systemd_waits = 0;
  switch (state_in(seen)) {
    case RUNNING: return false;
    case SUSPENDING:
      *cut_due = lapsed && c->phase == ARMED ? w->elapsed >= confirmation_deadline(w) : ends;
      break;
    case SUSPENDED:
      *cut_due = ends || w->elapsed >= w->w + SUSPENSION_LIMIT || lacks_answer(w, seen)
          || must_end_units(w, seen);
      break;
    case RESUMING: *cut_due = ends; break;
  }
  want((state_in(seen) == SUSPENDED ? 10 : 2) * MILLI);
  return true;
}

bool needs_freezer(const struct watch *w) {
  enum suspension_state state = state_in(cell_of(w)->suspension);
  return state == SUSPENDING || state == RESUMING;
}

void run_freezer(struct watch *w) {
  uint64_t seen = cell_of(w)->suspension;
  if (state_in(seen) != SUSPENDING && state_in(seen) != RESUMING) return;
  if (w->freezer > 0 && is_same_state(seen, w->freezer_word)) return;
  /* Some kernels kill a child that is cloned into a cgroup that was ever killed, so the tree is made anew. */
  if (left_in(w, FREEZER)) return;
  rmdir(tree_path(cell_of(w), "freezer", ""));
  w->freezer = start_freezer(w, seen);
  w->freezer_word = seen;
  beat();
}

bool end_freezer(pid_t pid, int status) {
  struct watch *w = watches;
  while (w < watches + CELLS && w->freezer != pid) w++;
  if (w == watches + CELLS) return false;
  w->freezer = 0;
  int code = WIFEXITED(status) ? WEXITSTATUS(status) : FREEZER_DONE; /* a killed one is started again */
  if (code != FREEZER_DONE && is_same_state(cell_of(w)->suspension, w->freezer_word)) {
    char text[256];
    snprintf(text, sizeof text, "cannot suspend or resume %.64s, so it is killed: %s", cell_of(w)->group,
        code == FREEZER_ESCAPED ? "a process has left koi's cgroups, as after su or sudo"
        : code == FREEZER_ADDRESS_LEFT ? "an address cannot be removed" : "its cgroup cannot be written");
    say('M', w, text, strlen(text));
    move(w, ARMED, CUTTING);
  }
  wake_daemon(w);
  return true;
}

bool is_suspended(const struct watch *w) { return state_in(cell_of(w)->suspension) == SUSPENDED; }

uint64_t cut_deadline(const struct watch *w) {
  return is_suspended(w) ? w->armed_until + SUSPENSION_LIMIT : w->cut;
}
