#define _GNU_SOURCE
#include "takedown.h"

#include <signal.h>

#include "emergency.h"
#include "suspension.h"

/* 126 and 127 are how `env` and shells report a program that they could not execute. */
static bool could_not_run(int code) { return code == NOT_STARTED || code == 126 || code == 127; }

/* Whether a status has run, and has not said master. */
static bool denies_master(int code) { return code >= 0 && code != 90 && !could_not_run(code); }

/* What a job does next in this stage, after its `kind` ended with `code` (< 0: did not end by itself). */
static enum kind next(struct job *j, enum stage stage, bool first, int code) {
  #define OR(kind, other) (j->command[kind] != NULL ? kind : (other))
  switch (stage) {
    case CLEAR: return first ? OR(LEFTOVER, GOOD) : code == 0 ? GOOD : BAD;
    case CUT_CLEAR: case CLEAR_AGAIN: case CLEAR_LAST: /* only what is still there */
      if (!first || stage == CUT_CLEAR) j->cleared = first ? j->command[LEFTOVER] == NULL : code == 0;
      return j->cleared ? GOOD : first ? LEFTOVER : BAD;
    case CUT_DEMOTE:
      j->demoted = first ? j->command[DEMOTE] == NULL : code == 0;
      j->skipped = first ? !j->demoted : could_not_run(code); /* until `follow` starts it */
      return first ? OR(DEMOTE, GOOD) : GOOD;
    case CUT_STOP: /* SAFETY G4: no stop is one that worked; after a failed demote its status may object */
      if (first && j->skipped) return OR(STOP, BAD); /* SAFETY R5: what did not run confirms nothing */
      if (first) return OR(STOP, j->demoted ? GOOD : OR(STATUS, GOOD));
      if (j->kind == STOP) return code == 0 ? GOOD : OR(STATUS, BAD);
      if (j->command[STOP] == NULL) return denies_master(code) ? GOOD : BAD;
      return code == 91 || code == 92 ? GOOD : BAD;
    case DEMOTE_ALL: /* SAFETY R5 */
      if (first) return j->stopped = false, OR(DEMOTE, OR(STOP, GOOD));
      if (j->kind == STOP) return j->stopped = true, code == 0 ? GOOD : BAD;
      return code == 0 ? GOOD : OR(STOP, BAD);
    case DEMOTE_AGAIN: /* it has just worked: if it fails now, it finds nothing to undo */
      if (first) return j->stopped ? STOP : OR(DEMOTE, OR(STOP, GOOD));
      return code >= 0 && !could_not_run(code) ? GOOD : BAD;
    case ASK_ALL: /* what a promote did that was still at work is done, or never will be */
      if (first) return OR(STATUS, GOOD);
      if (j->kind == STOP) return j->stopped = true, code == 0 ? OR(STATUS, GOOD) : BAD;
      if (j->stopped) return denies_master(code) ? GOOD : BAD;
      return code == 0 || (code >= 91 && code <= 93) ? GOOD : OR(STOP, BAD);
    case NONE: case KILL_PROMOTED: case KILL_ALL: case REST: break;
  }
  return GOOD;
}

static void follow(struct watch *w, struct job *j, enum kind kind) {
  if (kind >= GOOD) {
    j->verdict = kind;
    return;
  }
  j->kind = kind;
  j->until = w->elapsed + number(j->command[kind] + 4) * MILLI;
  j->failure = (struct failure){NULL, 0};
  if (kind == DEMOTE) j->skipped = false;
  /* A removal that is killed and begun again needs its whole time again. Before the cut only addresses
     (rank 0) last: the cut replaces the orderly removal of a unit or mount by one that kills. */
  bool lasting = kind == LEFTOVER && (w->stage >= KILL_ALL || j->rank == 0);
  pid_t pid = start_job(w, j, lasting ? NO_TREE : w->stage < KILL_ALL ? BASE : EMERGENCY);
  j->pid = pid > 0 ? pid : 0;
  j->lasting = lasting && pid > 0;
  if (pid < 0) follow(w, j, next(j, w->stage, false, NOT_STARTED));
}

static void forget_process(struct job *j) { j->pid = 0, j->lasting = j->carried = false; }

void job_ended(struct watch *w, struct job *j, int code) {
  bool unawaited = j->lasting && j->verdict != 0;
  bool again = j->carried && code != 0; /* what was in use when it began may be free in this stage */
  if (w->stage == DEMOTE_ALL && j->kind == DEMOTE && code == KILLED) j->killed = j->pid;
  forget_process(j);
  w->rests = 0;
  if (unawaited || again) j->cleared = code == 0;
  else follow(w, j, next(j, w->stage, false, code));
}

void stop_jobs(struct watch *w) { EACH_JOB(j, w) kill_job(j), forget_process(j); }

void stop_scripts(struct watch *w) {
  EACH_JOB(j, w) {
    if (j->lasting) j->carried = true;
    else kill_job(j), forget_process(j);
  }
}

bool is_busy(const struct watch *w) {
  if (w->stage == NONE) return false; /* the other guard runs the scripts */
  EACH_JOB(j, w) if (j->verdict == 0) return true;
  return false;
}

/* Rank after rank. GOOD or BAD: all of the stage is done, or one failed and `hasty`. 0: not yet. */
static enum kind run(struct watch *w, uint64_t end, bool hasty) {
  uint32_t rank = UINT32_MAX;
  bool bad = false, done = true;
  w->stage_end = end;
  EACH_JOB(j, w) {
    bad |= j->verdict == BAD;
    done &= j->verdict != 0;
    if (j->verdict == 0 && !j->carried && j->rank < rank) rank = j->rank;
  }
  if (done || (bad && hasty)) return bad ? BAD : GOOD;
  EACH_JOB(j, w) {
    if (j->verdict != 0 || (j->rank != rank && !j->carried)) continue;
    bool over = w->elapsed >= end;
    if (over && j->lasting && w->elapsed < j->until) {
      j->verdict = BAD;
      continue;
    }
    if (over || w->elapsed >= j->until) kill_job(j);
    if (over && j->pid != 0 && j->kind == DEMOTE) j->skipped = j->failure.step != NULL; /* not reaped yet */
    if (over) forget_process(j), j->verdict = BAD; /* not awaited: it may hang in the kernel */
    else if (j->pid == 0) follow(w, j, next(j, w->stage, true, 0));
  }
  return 0;
}

void enter(struct watch *w, enum stage stage) {
  if (stage == NONE) stop_jobs(w);
  else stop_scripts(w);
  w->stage = stage;
  EACH_JOB(j, w) j->verdict = next(j, stage, true, 0) == GOOD ? GOOD : 0;
}

/* Past Lcut only a confirmation frees the group: so scripts get more time with each attempt. */
static void begin_cut(struct watch *w) {
  if (phase_of(w) == UNCONFIRMED && w->tries < 10) w->tries++;
  w->begun = w->elapsed;
  w->end = w->elapsed + ((w->cut - w->hard) << w->tries);
  if (w->end < cut_deadline(w)) w->end = cut_deadline(w);
  w->failed = w->emptied = false;
  enter(w, KILL_ALL);
}

static void conclude(struct watch *w, bool good) {
  bool empty = !left_in(w, ALL) & !left_in(w, EMERGENCY);
  uint64_t phase = phase_of(w);
  if (good && !w->failed && empty && phase >= CUTTING) move(w, phase, CONFIRMED);
  else if (empty || w->elapsed >= w->end) enter(w, REST);
}

/* SAFETY R5: a process that waits for a disk outlives its kill, and may still write. */
static bool killed_demote_lives(struct watch *w) {
  bool lives = false;
  EACH_JOB(j, w) lives |= j->killed != 0;
  return lives;
}

/* At every step, so that the number is forgotten before another process group can get it. */
static void forget_dead_demotes(struct watch *w) {
  EACH_JOB(j, w) {
    bool awaited = w->stage == DEMOTE_ALL || w->stage == KILL_PROMOTED;
    if (j->killed != 0 && (!awaited || kill(-j->killed, SIGKILL) != 0)) j->killed = 0;
  }
}

/* One step. */
static void proceed(struct watch *w) {
  uint64_t phase = phase_of(w), half = w->begun + (w->end - w->begun) / 2;
  enum kind r = 0;
  forget_dead_demotes(w);
  if (phase == ORDERLY && w->stage == NONE) {
    w->twice = has_running_promote(w);
    enter(w, DEMOTE_ALL);
  }
  if (phase >= CUTTING && w->stage < KILL_ALL) begin_cut(w);
  switch (w->stage) {
    case DEMOTE_ALL:
      r = run(w, w->hard, true);
      if (r == GOOD) enter(w, KILL_PROMOTED);
      break;
    case KILL_PROMOTED:
      if (left_in(w, PROMOTED) || killed_demote_lives(w)) break;
      enter(w, w->twice ? DEMOTE_AGAIN : ASK_ALL); /* what a promote at work did may have come after it */
      break;
    case DEMOTE_AGAIN:
      r = run(w, w->hard, true);
      if (r == GOOD) enter(w, ASK_ALL);
      break;
    case ASK_ALL:
      r = run(w, w->hard, true);
      if (r == GOOD) enter(w, CLEAR);
      break;
    case CLEAR:
      r = run(w, w->hard, true);
      latch(w);
      if (r == GOOD) move(w, ORDERLY, CONFIRMED);
      break;
    case KILL_ALL:
      if (w->emptied || w->elapsed >= w->begun + (half - w->begun) / 2) enter(w, CUT_CLEAR);
      break;
    case CUT_CLEAR:
      if (run(w, half, false) != 0) enter(w, w->class == 0 ? CLEAR_LAST : CUT_DEMOTE);
      break;
    case CUT_DEMOTE:
      if (run(w, half, false) != 0) left_in(w, EMERGENCY), enter(w, CLEAR_AGAIN);
      break;
    case CLEAR_AGAIN: /* before a stop that may take all that is left */
      if (run(w, half + (w->end - half) / 4, false) != 0) enter(w, CUT_STOP);
      break;
    case CUT_STOP:
      r = run(w, w->end, false);
      if (r != 0) w->failed = r == BAD, enter(w, CLEAR_LAST);
      break;
    case CLEAR_LAST:
      r = run(w, w->end, false);
      if (r != 0) conclude(w, r == GOOD);
      break;
    case REST:
      if (w->elapsed >= w->begun + w->retry) begin_cut(w);
      break;
    case NONE: break;
  }
  if (r == BAD && w->stage < KILL_ALL) move(w, ORDERLY, CUTTING);
}

void advance(struct watch *w) {
  enum stage before;
  do {
    before = w->stage;
    proceed(w);
  } while (w->stage != before && w->stage < KILL_ALL);
}
