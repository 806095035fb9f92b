/* The machine that the guards see in a transcript. `__wrap_NAME` replaces NAME by the linker's --wrap. */
#define _GNU_SOURCE
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../../../../guard/common/census.h"
#include "../../../../guard/common/frames.h"
#include "../../../../guard/common/trees.h"
#include "driver.h"

struct world world;

static const char *const kinds[] = {"leftover", "demote", "stop", "status"};
static const char *const phases[] = {"idle", "armed", "demoting", "cutting", "confirmed", "unconfirmed"};
static const char *const tickets[] = {"RELEASED", "UNCONFIRMED", "GONE"};
static struct { int count, last, pause; } sent[3];

static int running(void) { return (int) (world.running - world.guards); }

/* ---- Output ---- */

void print_latch(void) {
  static uint64_t printed;
  uint64_t latch = world.board.cells[GROUP_CELL].latch;
  if (latch != printed) printf("> %d latch %d\n", world.millis, (int) (printed = latch));
}

void print(const char *format, ...) {
  va_list arguments;
  print_latch();
  printf("> %d ", world.millis);
  va_start(arguments, format);
  vprintf(format, arguments);
  va_end(arguments);
  putchar('\n');
}

void print_totals(void) {
  for (int i = 0; i < 3; i++) {
    if (sent[i].count > 0) print("%s was sent %d times, last at %d", tickets[i], sent[i].count, sent[i].last);
  }
}

_Noreturn void fail(const char *what, const char *detail) {
  fprintf(stderr, "driver: %s: %s\n", what, detail);
  exit(1);
}

/* ---- Time ---- */

uint64_t raw_clock(void) { return 1000 * SECOND + (uint64_t) world.millis * MILLI; }
uint64_t boot_clock(void) { return raw_clock() + (uint64_t) world.suspended_millis * MILLI; }

int __wrap_clock_gettime(clockid_t id, struct timespec *time) {
  uint64_t nanos = id == CLOCK_PROCESS_CPUTIME_ID ? 0 : id == CLOCK_BOOTTIME ? boot_clock() : raw_clock();
  *time = (struct timespec){(time_t) (nanos / SECOND), (long) (nanos % SECOND)};
  return 0;
}

static bool lives(pid_t pid) {
  return pid == DAEMON_PID ? !world.daemon_dead : pid == world.guards[0].pid || pid == world.guards[1].pid;
}

static bool has_ended(const struct pollfd *polled) {
  return polled->fd >= FIRST_HANDLE && !lives(polled->fd - FIRST_HANDLE);
}

static bool is_zombie_of(const struct task *task, const struct guard *guard) {
  return task->parent == guard->pid && !task->lives && !task->reaped;
}

enum { POLLED = 5 };

bool is_due(const struct guard *guard) {
  if (guard->pid == 0 || guard->stopped) return false;
  bool due = raw_clock() >= guard->wakes_at || guard->request_count > 0;
  for (int i = 0; i < POLLED; i++) due |= has_ended(&guard->polled[i]);
  for (int i = 0; i < world.task_count; i++) due |= is_zombie_of(&world.tasks[i], guard);
  return due;
}

int __wrap_ppoll(struct pollfd *polled, nfds_t count, const struct timespec *timeout, const sigset_t *mask) {
  struct guard *guard = world.running;
  if (count != POLLED || mask != NULL) fail("ppoll", "the guard polls something new");
  guard->wakes_at = raw_clock() + (uint64_t) timeout->tv_sec * SECOND + (uint64_t) timeout->tv_nsec;
  guard->polled = polled;
  swapcontext(&guard->context, &world.scheduler);
  for (nfds_t i = 0; i < count; i++) polled[i].revents = has_ended(&polled[i]) ? POLLIN : 0;
  return 0;
}

/* ---- Processes ---- */

struct task *add_task(const char *name, enum tree tree, uint64_t epoch) {
  if (world.task_count == MAX_PROCESSES) fail("too many processes", name);
  struct task *task = &world.tasks[world.task_count++];
  *task = (struct task){.tree = tree, .epoch = epoch, .ends_at = NEVER, .lives = true};
  snprintf(task->name, sizeof task->name, "%s", name);
  return task;
}

void end_tasks(void) {
  world.board.promotes[GROUP_CELL] = 0;
  for (struct task *task = world.tasks; task < world.tasks + world.task_count; task++) {
    if (task->lives && task->killed && !task->unkillable) task->lives = false, task->code = KILLED;
    if (task->ends_at <= world.millis) task->lives = false;
    if (task->lives && task->promoting) world.board.promotes[GROUP_CELL]++;
  }
}

static void kill_task(struct task *task) {
  if (!task->lives || task->killed) return;
  task->killed = true;
  print("guard %d kills %s", running(), task->name);
}

pid_t __wrap_start_job(const struct watch *w, struct job *j, enum tree tree) {
  int service = (int) (j - w->jobs);
  struct script *script = &world.services[service].scripts[j->kind];
  struct outcome outcome = script->outcomes[script->runs < script->count ? script->runs : script->count - 1];
  char name[32];
  script->runs++;
  snprintf(name, sizeof name, "%c/%s", 'a' + service, kinds[j->kind]);
  print("guard %d starts %s in %s", running(), name,
      tree == NO_TREE ? "no tree" : tree == BASE ? "base" : "emergency");
  struct task *task = add_task(name, tree, w->epoch);
  task->parent = world.running->pid;
  task->ends_at = world.millis + outcome.millis;
  task->code = outcome.code;
  task->unkillable = outcome.unkillable;
  if (outcome.code == NOT_STARTED) j->failure = (struct failure){"execute it", 0};
  return FIRST_PROCESS_PID + (pid_t) (task - world.tasks);
}

void __wrap_kill_job(const struct job *j) {
  if (j->pid != 0) kill_task(&world.tasks[j->pid - FIRST_PROCESS_PID]);
}

bool inhabited_in_round(const struct seat *seat, bool cut, bool closed) {
  bool found = false;
  (void) closed;
  for (struct task *task = world.tasks; task < world.tasks + world.task_count; task++) {
    bool inside = seat->tree == ALL ? task->tree < EMERGENCY
        : task->tree == seat->tree && (seat->tree != PROMOTED || task->epoch == seat->n);
    found |= inside && task->lives;
    if (inside && cut) kill_task(task);
  }
  return found;
}

bool reap(void (*ended)(pid_t, int)) {
  for (int i = 0; i < world.task_count; i++) {
    struct task *task = &world.tasks[i];
    if (!is_zombie_of(task, world.running)) continue;
    task->reaped = true;
    ended(FIRST_PROCESS_PID + i, task->code < 0 ? SIGKILL : W_EXITCODE(task->code, 0));
  }
  return true;
}

pid_t __wrap_getpid(void) { return world.running->pid; }
pid_t __wrap_getppid(void) { return world.daemon_dead ? 1 : DAEMON_PID; }
int handle_of(pid_t pid) { return lives(pid) ? FIRST_HANDLE + pid : -1; }
bool is_ours(pid_t pid) { return lives(pid); }
void reboot_now(void) { print("guard %d reboots", running()); }

uint64_t lease_age(const struct cell *c) {
  uint64_t boot = boot_clock() - c->t0_boot, raw = raw_clock() - c->t0_raw;
  return boot > raw ? boot : raw;
}

/* ---- The daemon, and the electors ---- */

void serve(bool (*serve_one)(char, uint64_t, unsigned char *, size_t)) {
  struct guard *guard = world.running;
  for (int i = 0; i < guard->request_count; i++) {
    uint64_t epoch = htobe64(guard->requests[i].epoch);
    serve_one(guard->requests[i].kind, guard->requests[i].cell, (unsigned char *) &epoch, sizeof epoch);
  }
  guard->request_count = 0;
}

void put(char kind, uint64_t id, const void *body, size_t length) {
  uint64_t words[2] = {0};
  if (id != GROUP_CELL || kind == 'M') return;
  memcpy(words, body, length < sizeof words ? length : sizeof words);
  int epoch = (int) be64toh(words[0]), text = (int) length - 8;
  if (kind == 'A') print("guard %d arms %d", running(), epoch);
  if (kind == 'D') print("guard %d disarms %d", running(), epoch);
  if (kind == 'N') print("guard %d refuses %d: %.*s", running(), epoch, text, (const char *) body + 8);
  if (kind == 'P') print("guard %d enters %s", running(), phases[be64toh(words[1])]);
}

/* A datagram is one byte: its index in `tickets`. Printed when the pause between two of a kind changes. */
ssize_t __wrap_sendto(int file, const void *data, size_t size, int flags, const void *to, socklen_t length) {
  int kind = *(const unsigned char *) data, pause = world.millis - sent[kind].last;
  (void) file, (void) flags, (void) to, (void) length;
  if (sent[kind].count == 0) {
    print("guard %d sends %s", running(), tickets[kind]);
  } else if (sent[kind].count == 1 || pause != sent[kind].pause) {
    print("guard %d sends %s again after %d", running(), tickets[kind], pause);
  }
  sent[kind].count++, sent[kind].last = world.millis, sent[kind].pause = pause;
  return (ssize_t) size;
}

/* ---- Without effect in a transcript ---- */

#pragma GCC diagnostic ignored "-Wunused-parameter"
int null_device;
pid_t holder;
size_t room(void) { return BUFFER; }
void flush(void) {}
void hear(const struct pollfd *polled) {}
void drain(const struct pollfd *polled) {}
void await_all(struct pollfd *polls, int signals) {}
int begin(const char *folder) { return -1; }
void begin_round(void) {}
void tidy(const struct cell *c, bool all) {}
void tidy_all(void) {}
void leave_cgroup(void) {}
int go_ahead(int priority, int flags) { return 0; }
bool parse(char *body, size_t length, struct order *order) { return true; }
bool ensure_holder(int file) { return true; }
void stop_holder(void) {}
void kill_orphaned_holders(void) {}
bool is_final_shutdown(void) { return false; }
bool __wrap_write_text(const char *path, const char *text) { return true; }
int __wrap_prctl(int option, ...) { return 0; }
int __wrap_mlockall(int flags) { return 0; }
int __wrap_socket(int domain, int type, int protocol) { return -1; }
int __wrap_flock(int file, int operation) { return 0; }

/* The pids are not real. A script has no children here, so its process group ends with it. */
int __wrap_kill(pid_t pid, int signal) {
  if (pid >= -1) fail("kill", "the guard signals a process in a new way");
  return -1;
}
