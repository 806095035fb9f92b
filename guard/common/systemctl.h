/*
 * Asks systemd about units, and starts and stops them, through systemctl.
 */
#ifndef KOI_COMMON_SYSTEMCTL_H
#define KOI_COMMON_SYSTEMCTL_H

#include "base.h"

enum { MAX_RELATED = 64, UNIT_NAME_SIZE = 256, NO_SYSTEMCTL = 127 };

#define LOGINS "/run/koi-logins"
#define SLICE_PREFIX "system-koi_"

enum relation {
  SELF,
  TRIGGER,   /* a socket, timer or path unit that would start it again */
  TRIGGERED, /* what such a unit has started, which does not stop with it */
  PART,      /* it has PartOf= */
};

struct unit {
  char name[UNIT_NAME_SIZE];
  char id[UNIT_NAME_SIZE]; /* its real name, if the other is an alias */
  bool persistent;         /* a timer with Persistent=true */
  bool has_login;          /* koi's drop-in names a file in LOGINS */
  bool wants_slice;        /* koi's drop-in names a slice */
  bool accepts, has_pam, remains; /* Accept=, PAMName=, RemainAfterExit= */
  bool runs_client;        /* its ExecStart= is a container client */
  char slice[UNIT_NAME_SIZE];
  char dependents[4096];   /* the units that systemd stops with it, as systemctl lists them */
  enum relation relation;
  char load[32], active[32], sub[32], result[32], type[32], file_state[32], freezer[32], cgroup[1024];
  pid_t main;    /* 0: none */
  pid_t control; /* of the ExecStop= or other command that systemd waits for; 0: none */
  int end_code;   /* how the main process has ended: CLD_EXITED, CLD_KILLED or CLD_DUMPED; 0: it has not */
  int end_status; /* its exit status or signal */
  uint64_t restarts;
  uint64_t started; /* when it last began to start, in nanoseconds of CLOCK_MONOTONIC */
};

/* A unit, which is the first, and all that must be stopped with it. */
struct units { size_t count; struct unit items[MAX_RELATED]; };

/* Is called every few milliseconds while a function here waits for systemctl. */
extern void (*while_waiting)(void);

bool is_down(const struct unit *unit);
bool is_kind(const struct unit *unit, const char *suffix);

/* A unit's name without what a pattern or a slice's name would interpret, as in UnitBlock.java. It is valid
   until the next call. */
const char *plain_name(const char *unit);

/* These return the exit code of systemctl, or NO_SYSTEMCTL. */
int show_unit(struct unit *unit);
int show_related(const char *name, struct units *units);
int start_unit(const char *name);

/* Clears the unit's count of starts too. If that fails, systemctl says why, and so does the next start. */
void reset_failed(const char *name);

/* Names a unit, other than a target, that systemd stops with this one although it is not among `units`. */
bool find_dependent(const struct units *units, const struct unit *unit, char name[UNIT_NAME_SIZE]);

/* Returns the systemctl that waits until all of them have stopped. */
pid_t begin_stop(const struct units *units);

/* Whether it has ended. The code is then 0 also for an unknown unit, which does not run either. */
bool has_stopped(pid_t systemctl, int *code);
int await_stop(pid_t systemctl);

#endif
