/*
 * The word `suspension` of a cell (README, Suspension).
 */
#ifndef KOI_COMMON_SUSPENSION_WORD_H
#define KOI_COMMON_SUSPENSION_WORD_H

#include "board.h"

enum suspension_state { RUNNING, SUSPENDING, SUSPENDED, RESUMING };
enum suspension_scope { NO_SCOPE, EPOCH_TREE, BASE_TREE, DECLARED_TREES };
enum {
  SUSPENSION_PERMIT = 1 << 4,
  SUSPENSION_NO_COMMANDS = 1 << 5,
  SUSPENSION_LOCAL_WRITES = 1 << 6,
  SUSPENSION_NEEDS_ANSWER = 1 << 7,
};

enum suspension_state state_in(uint64_t suspension);
enum suspension_scope scope_in(uint64_t suspension);

/* Whether the state has not changed between the two. The permit may have. */
bool is_same_state(uint64_t one, uint64_t other);

/* Fails if the word is not `seen` any more. */
bool change_state(struct cell *c, uint64_t seen, enum suspension_state next);

#endif
