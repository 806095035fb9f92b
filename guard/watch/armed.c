#define _GNU_SOURCE
#include "armed.h"

#include <endian.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../common/frames.h"
#include "../common/trees.h"
#include "trial.h"

static const char letters[] = "LDST"; /* of the kinds, in arm.N */

struct watch watches[CELLS];

struct moment at;
uint64_t wake;
bool peer_lost;

struct cell *cell_of(const struct watch *w) { return &board->cells[w - watches]; }
struct seat seat_of(const struct watch *w, enum tree t) {
  return (struct seat){cell_of(w), t, w->epoch};
}

void want(uint64_t nanos) {
  if (nanos < wake) wake = nanos;
}

void say(char kind, const struct watch *w, const void *body, size_t length) {
  if (room() >= ANSWER + HEADER + length) put(kind, (uint64_t) (w - watches), body, length);
}

static void say_epoch(char kind, const struct watch *w, uint64_t epoch, const char *text) {
  static struct { uint64_t epoch; char text[256]; } body;
  body.epoch = htobe64(epoch);
  memcpy(body.text, text, strlen(text));
  say(kind, w, &body, 8 + strlen(text));
}

unsigned char *record(const struct watch *w, size_t *p, uint32_t *length) {
  if (*p + HEADER > w->size) return NULL;
  unsigned char *r = w->data + *p;
  *length = number(r + 4);
  if (*length > w->size - *p - HEADER) return NULL;
  *p += HEADER + *length;
  return r;
}

/* Counts the jobs; with w->jobs, files their commands too. */
static bool read_records(struct watch *w) {
  static struct order order;
  size_t p = 0;
  uint32_t length;
  for (unsigned char *r; (r = record(w, &p, &length)) != NULL;) {
    if (memchr("RUG", r[0], 3) != NULL && length > TARGET && (r[HEADER] == 4 || r[HEADER] == 6)) continue;
    const char *kind = r[0] == 0 ? NULL : strchr(letters, r[0]);
    uint64_t id = long_number(r + 8);
    if (kind == NULL || id >= SERVICES || length < COMMAND) return false;
    if (!parse((char *) r + HEADER + COMMAND, length - COMMAND, &order)) return false;
    if (id >= w->count && w->jobs == NULL) w->count = (uint32_t) id + 1;
    if (w->jobs == NULL) continue;
    struct job *j = &w->jobs[id];
    j->command[kind - letters] = r + HEADER;
    j->size[kind - letters] = length;
    j->rank = number(r + HEADER);
  }
  return p == w->size;
}

void forget(struct watch *w) {
  stop_jobs(w);
  if (w->jobs != NULL) munmap(w->jobs, w->count * sizeof *w->jobs);
  if (w->data != NULL) munmap(w->data, w->size);
  *w = (struct watch){0};
}

static const char *read_arm(struct watch *w, int number) {
  char path[PATH_MAX + 16];
  snprintf(path, sizeof path, "%s/arm.%d", run_dir, number);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  struct stat s = {0};
  bool fits = file >= 0 && fstat(file, &s) == 0 && s.st_size <= ARM_BYTES;
  w->size = fits ? (size_t) s.st_size : 0;
  w->data = w->size == 0 ? NULL : memory(w->size);
  bool whole = w->data != NULL && read(file, w->data, w->size) == (ssize_t) w->size;
  if (file >= 0) close(file);
  if (!whole && s.st_size != 0) return "what is handed over cannot be read";
  if (file < 0) return "nothing is handed over";
  bool sound = read_records(w);
  size_t jobs = w->count * sizeof *w->jobs;
  w->jobs = sound && jobs > 0 ? memory(jobs) : NULL;
  if (w->jobs == NULL) w->count = 0;
  if (!sound) return "what is handed over makes no sense";
  return jobs > 0 && (w->jobs == NULL || !read_records(w)) ? "there is no memory" : NULL;
}

/* `again`: it was armed by the guard before us, and may have ended meanwhile. What was armed stays so until
   all that takes its place is here. */
static const char *arm(struct watch *w, uint64_t epoch, bool again) {
  struct cell *c = cell_of(w);
  /* Here, not only in watch: there may be a cut under way. Read before the clock, it is not in the future. */
  struct moment said = {c->t0_boot, c->t0_raw}, t = now(), t0 = w->t0;
  if (w->epoch != epoch) {
    t0 = (struct moment){said.boot <= t.boot ? said.boot : 0, said.raw <= t.raw ? said.raw : 0};
  }
  if (w->stage != NONE) return "it is being demoted";
  if (epoch == 0 || c->epoch != epoch) return "the cell says another epoch";
  if (!again && epoch <= c->latch) return "this epoch or a later one has ended here";
  if (w != watches && !is_name(c->group, sizeof c->group)) return "the group's name is none";
  struct watch fresh = {.soft = c->soft, .hard = c->hard, .cut = c->cut, .w = c->w, .class = c->class,
      .retry = c->retry, .t0 = t0, .armed_until = since(t0, t)};
  if (fresh.soft > fresh.hard || fresh.hard > fresh.cut) return "its deadlines are out of order";
  const char *trouble = read_arm(&fresh, (int) (w - watches));
  if (trouble != NULL) return forget(&fresh), trouble;
  forget(w);
  *w = fresh;
  w->epoch = epoch;
  c->armed[me] = epoch;
  return NULL;
}

void arm_and_say(struct watch *w, uint64_t epoch, bool again) {
  const char *trouble = arm(w, epoch, again);
  say_epoch(trouble == NULL ? 'A' : 'N', w, epoch, trouble == NULL ? "" : trouble);
}

void disarm(struct watch *w) {
  forget(w);
  cell_of(w)->armed[me] = 0;
  if (w != watches && board->mode == 1) tidy(cell_of(w), false);
}

bool serve_guard(char kind, uint64_t id, unsigned char *body, size_t length) {
  if (id >= CELLS || length != 8) return false;
  beat(); /* hundreds of requests may come at once */
  struct watch *w = &watches[id];
  uint64_t epoch = long_number(body);
  bool mine = w->epoch == epoch && epoch != 0;
  switch (kind) {
    case 'A': return arm_and_say(w, epoch, false), true;
    case 'D': return disarm(w), say_epoch('D', w, epoch, ""), true;
    case 'T': return begin_trial(), true;
    case 'C': return w->forced |= mine, true;
    case 'R':
      if (mine && cell_of(w)->phase == UNCONFIRMED) stop_scripts(w), w->stage = NONE;
      return true;
    default: return false;
  }
}
