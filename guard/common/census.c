#define _GNU_SOURCE
#include "census.h"

#include <stdio.h>
#include <string.h>

#include "trees.h"

enum {
  OWN_SCANS = 3,      /* of a round: as many as one group needs */
  CENSUS_SIZE = 8192, /* with more processes of ours, each question gets its own scan */
  ANY_CELL = -1,      /* a process of ours that names no group */
  NO_CELL = -2,
};

static struct {
  unsigned questions;  /* of this round */
  bool taken, whole;
  bool escaped[2];     /* with cgroups: what `escaped` answered, without and with killing */
  bool asked[2];
  bool forked[CELLS];  /* a process was begun for the cell after the census */
  unsigned count;
  struct { pid_t pid; int cell; } entries[CENSUS_SIZE];
} census;

void begin_round(void) {
  census.questions = 0;
  census.taken = census.asked[0] = census.asked[1] = false;
}

static int cell_named(const char *group) {
  size_t length = strcspn(group, "/");
  for (int i = 1; length < sizeof board->cells[0].group && i < CELLS; i++) {
    const char *name = board->cells[i].group;
    if (memcmp(name, group, length) == 0 && name[length] == 0) return i;
  }
  return NO_CELL;
}

/* The cell that a process names itself, as `marked` reads it. */
static int named_cell(pid_t pid, const struct process *p) {
  int cell, tree;
  if (sscanf(p->name, "koi-enter-%d.%d", &cell, &tree) == 2) return cell;
  const char *tree_mark = read_mark(pid);
  size_t node = strlen(board->node);
  if (tree_mark == NULL) return ANY_CELL;
  bool ours = strncmp(tree_mark, board->node, node) == 0 && tree_mark[node] == '/';
  return ours ? cell_named(tree_mark + node + 1) : NO_CELL;
}

/* The only cell to whose trees `belongs` could count the process. */
static int possible_cell(pid_t pid) {
  struct process p, up;
  if (is_ours(pid) || read_process(pid, &p) != 1 || !p.lives || p.session == 0) return NO_CELL;
  int cell = named_cell(pid, &p);
  pid_t top = p.parent;
  for (int i = 0; cell == ANY_CELL && top > 1 && !is_ours(top) && i < 10000; i++) {
    top = read_process(top, &up) == 1 ? up.parent : 0;
  }
  if (cell == ANY_CELL && !is_ours(top)) return NO_CELL;
  for (pid = p.parent; cell == ANY_CELL && pid != top && read_process(pid, &p) == 1; pid = p.parent) {
    cell = named_cell(pid, &p);
  }
  return cell;
}

/* Two passes, because /proc is no snapshot; a process may thus be listed twice. */
static void take_census(void) {
  census.taken = census.whole = true;
  census.count = 0;
  memset(census.forked, 0, sizeof census.forked);
  for (int pass = 0; pass < 2; pass++) {
    rewind_proc();
    for (pid_t pid; (pid = next_pid()) != 0;) {
      beat();
      int cell = possible_cell(pid);
      if (cell == NO_CELL) continue;
      census.whole &= census.count < CENSUS_SIZE;
      if (!census.whole) return;
      census.entries[census.count].pid = pid;
      census.entries[census.count++].cell = cell;
    }
    census.whole &= proc.filled == 0;
  }
}

/* A listed process that has ended since may have left a child, so it counts until the next round. */
static bool inhabited_by_census(const struct seat *s, bool cut) {
  int cell = (int) (s->cell - board->cells);
  bool found = false;
  for (unsigned i = 0; i < census.count; i++) {
    if (census.entries[i].cell != cell && census.entries[i].cell != ANY_CELL) continue;
    struct process p;
    pid_t pid = census.entries[i].pid;
    found |= visit(pid, s, cut) || read_process(pid, &p) != 1 || !p.lives;
  }
  return found;
}

static bool escaped_in_round(bool cut) {
  if (!census.asked[cut]) census.escaped[cut] = escaped(cut);
  census.asked[cut] = true;
  return census.escaped[cut];
}

bool inhabited_in_round(const struct seat *s, bool cut, bool closed) {
  if (board->mode == 1 && s->tree != ALL) return inhabited(s, cut);
  if (census.questions++ < OWN_SCANS) return inhabited(s, cut);
  if (board->mode == 1) {
    bool found = inhabited_cgroups(s->cell, cut);
    return escaped_in_round(cut) || found || !closed;
  }
  if (!census.taken) take_census();
  if (!census.whole) return inhabited(s, cut);
  return inhabited_by_census(s, cut) || !closed || census.forked[s->cell - board->cells];
}

void note_fork(const struct cell *c) { census.forked[c - board->cells] = true; }
