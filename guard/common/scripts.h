/*
 * How a child of launcher or guard becomes its script.
 */
#ifndef KOI_COMMON_SCRIPTS_H
#define KOI_COMMON_SCRIPTS_H

#include "board.h"
#include "exec.h"

/* Where a child that could not become its script says why. Shared memory rather than a close-on-exec pipe for
   each: it needs no descriptor, and the answer is there before the child can be reaped. */
struct failure { const char *step; int error; };

struct order { char *folder, **arguments, **variables, *words[WORDS + 4]; /* two NULLs, a spare */ };

bool parse(char *body, size_t length, struct order *order);

/* Ahead of every process that is not real-time itself: a machine that is busy, be it with the services, must
   not make its daemon late, since a lease that is not renewed in time is lost. */
int go_ahead(int priority, int flags);

/* But behind the daemon, if we are as far ahead: five hundred children that are to become scripts would each
   take a millisecond from it. */
int let_daemon_pass(void);

/* We are ahead; the services are not, since they may compute for hours. */
int fall_back(void);

/* Whether it is this program, to add, check or remove an address, or to end a unit. That keeps real-time
   priority: it computes for milliseconds, and on a busy machine it must still be done within K. */
bool is_address_step(const struct order *order);

void step(int result, const char *what, struct failure *failure);

/* Its name says from its birth on where it belongs; nothing else does before exec. */
pid_t fork_into(const struct seat *s);

/* Takes its place in its tree, and only then asks whether it may begin. */
void sit(const struct seat *s, struct failure *failure);

_Noreturn void become(const struct order *order, int output, const struct seat *seat,
    struct failure *failure);

/* False: no child is left. */
bool reap(void (*ended)(pid_t, int));

#endif
