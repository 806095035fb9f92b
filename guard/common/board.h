/*
 * What daemon, launcher and guards share: the cells (README, RUN_DIR/cells).
 */
#ifndef KOI_COMMON_BOARD_H
#define KOI_COMMON_BOARD_H

#include <linux/limits.h>
#include "base.h"

enum { CELLS = 256 };

/* Sequentially consistent: who joins a tree and reads, or who latches and kills, sees the other. */
typedef _Atomic uint64_t word;
enum phase { IDLE, ARMED, ORDERLY, CUTTING, CONFIRMED, UNCONFIRMED };
enum tree { BASE, PROMOTED, EMERGENCY, SHARED, ALL /* but EMERGENCY */, NO_TREE, FREEZER };
struct cell {
  word epoch, t0_boot, t0_raw, soft, hard, cut, w, class, retry, latch, phase, owner, armed[2], left[2];
  char group[120];
  word suspension;
};
struct board {
  char magic[8];
  word daemon, k, end, handover, feed, timeout, launcher;
  struct { word pid, beat, late, spare; } guards[2];
  word mode, fed, slow; /* mode of the trees: 0 not known yet, 1 cgroup v2, 2 without */
  word former; /* the launcher of a run before, whose descendants may live; 0: none */
  word feeder, gap[3]; /* the guard that opened the watchdog device last; 0: none */
  char node[64], trees[1024];
  word promotes[CELLS]; /* of each cell: from when on, in ticks since boot, << 16; how many are at work */
  char rest[4096 - 1280 - 8 * CELLS];
  struct cell cells[CELLS];
};
extern struct board *board;
_Static_assert(sizeof(struct cell) == 256 && sizeof(struct board) == 4096 + CELLS * 256, "as README says");

struct seat { const struct cell *cell; enum tree tree; uint64_t n; }; /* where a process is to run */

extern char run_dir[PATH_MAX];
extern const char *run_argument; /* the same, as the daemon named it to all three */
extern int me; /* which of the guards; -1: launcher */

extern void (*during_work)(uint64_t boot); /* a guard's: what cannot wait for the end of its round */

/* A guard that works for long shows that it is not stuck, and keeps its deadlines meanwhile. */
void beat(void);

bool is_name(const char *text, size_t size);

/* NULL: it is there, and as it should be. */
const char *map_board(void);

/* The same for launcher and guards. */
const char *open_board(void);

#endif
