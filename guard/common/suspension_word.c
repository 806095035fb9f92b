#define _GNU_SOURCE
#include "suspension_word.h"

#include <stdatomic.h>

enum { COUNT_SHIFT = 8 };

enum suspension_state state_in(uint64_t suspension) { return suspension & 3; }

enum suspension_scope scope_in(uint64_t suspension) { return suspension >> 2 & 3; }

bool is_same_state(uint64_t one, uint64_t other) { return one >> COUNT_SHIFT == other >> COUNT_SHIFT; }

bool change_state(struct cell *c, uint64_t seen, enum suspension_state next) {
  uint64_t changed = seen - state_in(seen) + next + (1 << COUNT_SHIFT);
  return atomic_compare_exchange_strong(&c->suspension, &seen, changed);
}
