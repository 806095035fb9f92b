/*
 * Plays guard transcripts (../README.md) against the real guard: its main loop, arming, takedown and
 * watchdog feeding. Those units are linked into a library, of which each guard loads its own copy and runs
 * it as a coroutine. Clock, processes, pipes and sockets are replaced by system.c.
 */
#ifndef KOI_TEST_DRIVER_H
#define KOI_TEST_DRIVER_H

#include <poll.h>
#include <ucontext.h>

#include "../../../../guard/watch/armed.h"

enum { GROUP_CELL = 1, DAEMON_PID = 50, MAX_SERVICES = 8, MAX_OUTCOMES = 8, MAX_PROCESSES = 1024 };
enum { MAX_REQUESTS = 64, FIRST_GUARD_PID = 100, FIRST_PROCESS_PID = 1000, FIRST_HANDLE = 100000 };
enum { NEVER = 1 << 30 };

/* How one run of a script ends. `code` is an exit code, KILLED or NOT_STARTED. */
struct outcome { int code, millis; bool unkillable; };
struct script { struct outcome outcomes[MAX_OUTCOMES]; int count, runs; };
struct service { struct script scripts[KINDS]; uint32_t rank, timeout; };

struct task {
  char name[32];
  enum tree tree;
  uint64_t epoch;
  pid_t parent; /* 0: no guard started it */
  int ends_at, code;
  bool lives, reaped, killed, unkillable, promoting;
};

struct request { char kind; uint64_t cell, epoch; };

struct guard {
  pid_t pid; /* 0: dead */
  bool stopped;
  void *library;
  ucontext_t context;
  uint64_t wakes_at;
  struct pollfd *polled;
  struct request requests[MAX_REQUESTS];
  int request_count;
};

struct world {
  int millis, suspended_millis;
  struct board board;
  struct service services[MAX_SERVICES];
  struct task tasks[MAX_PROCESSES];
  int task_count;
  struct guard guards[2], *running;
  bool daemon_dead;
  ucontext_t scheduler;
};
extern struct world world;

/* CLOCK_MONOTONIC_RAW and CLOCK_BOOTTIME, in nanoseconds. */
uint64_t raw_clock(void);
uint64_t boot_clock(void);

/* Prints a line of output, after a change of the latch that came before it. */
void print(const char *format, ...) __attribute__((format(printf, 1, 2)));
void print_latch(void);
void print_totals(void);
_Noreturn void fail(const char *what, const char *detail);

struct task *add_task(const char *name, enum tree tree, uint64_t epoch);
void end_tasks(void);
bool is_due(const struct guard *guard);

#endif
