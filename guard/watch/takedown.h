/*
 * The state machine of a demotion without the daemon. It makes no system calls: emergency.h declares all that
 * it asks of the machine. Reading order: advance (a cell's stages), run (one stage), next (one service).
 */
#ifndef KOI_WATCH_TAKEDOWN_H
#define KOI_WATCH_TAKEDOWN_H

#include "../common/scripts.h"

enum kind { LEFTOVER, DEMOTE, STOP, STATUS, KINDS, GOOD, BAD };
/* A service, or a leftover: its commands (NULL: none), and how far it is in the present stage. */
struct job {
  unsigned char *command[KINDS];
  uint32_t size[KINDS], rank;
  pid_t pid;
  pid_t killed;            /* the process group of a demote that was killed before a cut, until it is empty */
  enum kind kind, verdict; /* what runs or ran last; GOOD, BAD, or 0: not done */
  bool stopped;            /* its stop ran, instead of its demote or after it */
  bool demoted;            /* in this cut: its demote ended with 0, or it has none */
  bool skipped;            /* the same: it has a demote, which did not start or could not be executed */
  bool cleared;            /* the same: its leftover is gone, or it is none */
  bool lasting;            /* a removal that runs in no tree, and that the end of its stage does not kill */
  bool carried;            /* such a removal, begun in an earlier stage */
  uint64_t until;
  struct failure failure; /* why the last command did not start; written by the child */
};
enum stage {
  NONE, DEMOTE_ALL, KILL_PROMOTED, DEMOTE_AGAIN, ASK_ALL, CLEAR,
  KILL_ALL, CUT_CLEAR, CUT_DEMOTE, CLEAR_AGAIN, CUT_STOP, CLEAR_LAST, REST
};
struct watch {
  uint64_t epoch; /* 0: not armed. The rest is as handed over, fixed for it */
  uint64_t soft, hard, cut, w, class, retry;
  uint64_t refused; /* an epoch that the guard before us had armed, and we could not */
  struct moment t0;
  unsigned char *data;
  size_t size;
  struct job *jobs;
  uint32_t count;
  enum stage stage;
  uint64_t elapsed, begun, end; /* since t0: now, and of this cut */
  uint64_t stage_end;           /* since t0: when the scripts of this stage are killed */
  uint32_t tries;               /* of a cut that could not be confirmed in time */
  bool failed, emptied, forced, twice;
  bool ending, latched; /* as the cell said before this round: no promote can begin; nothing can */
  pid_t freezer;         /* the child that suspends or resumes; not positive: none */
  uint64_t freezer_word; /* the cell's `suspension` for which it was started */
  uint64_t armed_until;  /* since t0: when this guard last saw the phase ARMED, or armed the cell */
  uint64_t systemd_waits; /* CLOCK_BOOTTIME: since when, in this suspension; 0: it does not */
  char sending;
  uint64_t since, again, rests; /* CLOCK_BOOTTIME */
};
#define EACH_JOB(j, w) for (struct job *j = (w)->jobs; j < (w)->jobs + (w)->count; j++)

enum { KILLED = -1, NOT_STARTED = -2 }; /* in place of an exit code */

/* `code` is an exit code, KILLED or NOT_STARTED. */
void job_ended(struct watch *w, struct job *j, int code);

void stop_jobs(struct watch *w);

/* The same, but lasting removals go on. */
void stop_scripts(struct watch *w);

bool is_busy(const struct watch *w);
void enter(struct watch *w, enum stage stage);

/* In good order all that can be done now, for another node waits; the next look is two milliseconds away. */
void advance(struct watch *w);

#endif
