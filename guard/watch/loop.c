#define _GNU_SOURCE
#include "loop.h"

#include <arpa/inet.h>
#include <errno.h>
#include <sched.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../common/census.h"
#include "../common/frames.h"
#include "../common/trees.h"
#include "armed.h"
#include "device.h"
#include "emergency.h"
#include "holder.h"
#include "reboot.h"
#include "shutdown.h"
#include "suspension.h"
#include "trial.h"

#define LONGEST_PAUSE (100 * MILLI)

bool last_resort;
static uint64_t gone_since; /* CLOCK_BOOTTIME; 0: the daemon is there */
static int datagrams[2];    /* IPv4, IPv6 */

/* ---- Tickets ---- */

static void send_all(const struct watch *w, char kind) {
  size_t p = 0;
  uint32_t length;
  for (unsigned char *r; (r = record(w, &p, &length)) != NULL;) {
    unsigned char *to = r + HEADER;
    if ((char) r[0] != kind) continue;
    struct sockaddr_in6 six = {.sin6_family = AF_INET6, .sin6_scope_id = number(to + 4)};
    struct sockaddr_in four = {.sin_family = AF_INET};
    memcpy(&six.sin6_addr, to + 8, 16);
    memcpy(&four.sin_addr, to + 8, 4);
    memcpy(&six.sin6_port, to + 2, 2);
    four.sin_port = six.sin6_port;
    bool v4 = to[0] == 4; /* lost ones are sent again, refused ones too */
    sendto(datagrams[!v4], to + TARGET, length - TARGET, MSG_DONTWAIT | MSG_NOSIGNAL,
        v4 ? (struct sockaddr *) &four : (struct sockaddr *) &six, v4 ? sizeof four : sizeof six);
  }
}

/* Cells that sent tickets in the last round. An elector opens about 1,000 tickets a second (Links,
   SourceLimits), so repetitions are spaced out: 250 a second of all cells together. */
static unsigned announcing;

static void announce(struct watch *w, char kind) {
  if (w->sending != kind) w->sending = kind, w->since = w->again = at.boot;
  if (at.boot >= w->again) {
    send_all(w, kind);
    uint64_t pause = announcing <= 5 ? 20 * MILLI : announcing * 4 * MILLI;
    w->again = at.boot + (at.boot - w->since < w->w ? pause : SECOND);
  }
  want(w->again - at.boot);
}

/* ---- The guard's life ---- */

/* Who is first in the cell runs the scripts; the other steals it from one that is dead or late. */
static bool owns(struct watch *w) {
  struct cell *c = cell_of(w);
  uint64_t owner = c->owner, mine = (uint64_t) me + 1;
  if (owner == mine) return true;
  if (owner == 0 || peer_lost) {
    if (!atomic_compare_exchange_strong(&c->owner, &owner, mine)) return false;
    if (owner != 0 && w != watches) left_in(w, EMERGENCY);
    w->stage = NONE;
    return true;
  }
  if (w->stage != NONE) enter(w, NONE); /* it was stolen from us */
  return false;
}

/* Reads the lease, and begins to end the epoch when it is time. */
static void follow_lease(struct watch *w) {
  struct cell *c = cell_of(w);
  uint64_t phase = c->phase, boot = c->t0_boot, raw = c->t0_raw;
  if (phase <= ARMED && boot > w->t0.boot && boot <= at.boot) w->t0.boot = boot;
  if (phase <= ARMED && raw > w->t0.raw && raw <= at.raw) w->t0.raw = raw;
  w->elapsed = since(w->t0, at);
  bool gone = gone_since != 0 && (board->handover == 0 || w->elapsed >= w->soft);
  bool due = w->forced || w->elapsed >= w->hard || (gone && w->class == 0);
  if (phase <= ARMED) w->armed_until = w->elapsed;
  bool runs = phase >= CUTTING || !follow_suspension(w, gone, &due);
  if (due && phase < CUTTING) move(w, phase, CUTTING);
  else if (gone && runs && phase < ORDERLY) move(w, phase, ORDERLY);
}

/* A round in which hundreds of groups begin their scripts can last longer than K. UNCONFIRMED must leave at
   Lcut all the same: soon after it, electors grant the group to another node (SAFETY E4, G5). */
static void keep_deadlines(uint64_t boot) {
  if (boot < at.boot + 5 * MILLI) return;
  read_loop_clock();
  for (struct watch *w = watches + 1; w < watches + CELLS; w++) {
    if (w->epoch == 0) continue;
    follow_lease(w);
    if (w->elapsed < cut_deadline(w) || cell_of(w)->phase != CUTTING) continue;
    latch(w);
    if (!move(w, CUTTING, UNCONFIRMED)) continue;
    if (last_resort) reboot_now();
    send_all(w, 'U');
  }
}

/* How long an unconfirmed epoch rests while no script runs. During an attempt it is a small part of the
   attempt's time: otherwise the stages of a short lease would be over before their scripts were started. */
static uint64_t pause_of(const struct watch *w) {
  uint64_t part = (w->end - w->begun) / 32;
  return w->stage == NONE || w->stage == REST || part > LONGEST_PAUSE ? LONGEST_PAUSE : part;
}

static void watch(struct watch *w) {
  struct cell *c = cell_of(w);
  if (w->epoch == 0) return;
  if (w == watches) { /* the node's own */
    if (gone_since != 0 && board->handover == 0 && owns(w)) announce(w, 'G');
    return;
  }
  follow_lease(w);
  uint64_t phase = c->phase;
  if (phase < ORDERLY) {
    if (needs_freezer(w) && owns(w)) run_freezer(w);
    if (w->elapsed < w->hard) want((w->elapsed < w->soft ? w->soft : w->hard) - w->elapsed);
    return;
  }
  if (phase == CONFIRMED) {
    if (owns(w)) w->stage = REST, announce(w, 'R');
    return;
  }
  bool waits = phase == UNCONFIRMED && !is_busy(w);
  if (waits && at.boot < w->rests) { /* this may last for days */
    if (owns(w)) announce(w, 'U');
    want(w->rests - at.boot);
    return;
  }
  if (waits) w->rests = at.boot + LONGEST_PAUSE;
  else want(2 * MILLI);
  if (phase >= CUTTING) {
    latch(w);
    if (!w->emptied && (waits || phase == CUTTING)) w->emptied = !left_in(w, ALL);
  }
  if (!owns(w)) return;
  bool overdue = phase == CUTTING && w->elapsed >= cut_deadline(w);
  if (overdue && move(w, CUTTING, UNCONFIRMED) && last_resort) reboot_now();
  if (c->phase == UNCONFIRMED) announce(w, 'U');
  advance(w);
  if (waits) w->rests = at.boot + pause_of(w), want(pause_of(w));
  if (c->phase == CONFIRMED) announce(w, 'R'); /* at once */
}

static void watch_all(void) {
  begin_round();
  announcing = 0;
  for (struct watch *w = watches; w < watches + CELLS; w++) {
    if (w->epoch == 0) continue;
    w->ending = cell_of(w)->phase >= ORDERLY;
    w->latched = cell_of(w)->latch >= w->epoch;
    announcing += w->sending != 0;
  }
  for (struct watch *w = watches; w < watches + CELLS; w++) {
    watch(w);
    if (w->stage != NONE && w->stage != REST) beat();
  }
}

static char missing[2048];

static void miss(const char *what, const char *why) {
  size_t length = strlen(missing);
  snprintf(missing + length, sizeof missing - length, "%.200s: %.200s\n", what, why);
}

/* Under a limit of locked memory, arming would fail at that limit. Later mappings then stay unlocked. */
static int lock_memory(void) {
  const size_t more_than_a_limit = (size_t) 1 << 30;
  if (mlockall(MCL_CURRENT | MCL_FUTURE) != 0) return -1;
  void *trial = mmap(NULL, more_than_a_limit, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  return trial == MAP_FAILED ? mlockall(MCL_CURRENT) : munmap(trial, more_than_a_limit);
}

static void begin_guard(void) {
  must((int) board->daemon == getppid() ? 0 : (errno = ESRCH, -1), "guard another's daemon");
  struct cell *c = board->cells;
  const char *priority = getenv("KOI_PRIORITY"), *why = board->mode == 0 ? find_trees() : NULL;
  if (board->mode == 0) board->mode = why == NULL ? 1 : 2;
  if (board->mode == 2) miss("cgroup v2", why == NULL ? "the other guard says why" : why);
  if (board->mode == 1) mkdir(board->trees, 0755), mkdir(guards_cgroup(""), 0755);
  bool apart = board->mode == 2 || write_text(guards_cgroup("cgroup.procs"), "0");
  if (!apart) miss("own cgroup", strerror(errno));
  bool normal = priority != NULL && strcmp(priority, "normal") == 0;
  if (normal) miss("real-time priority", "KOI_PRIORITY is normal");
  /* Without our children: those of a demotion of five hundred services would make us late for K. */
  else if (go_ahead(10, SCHED_RESET_ON_FORK) != 0) miss("real-time priority", strerror(errno));
  if (lock_memory() != 0) miss("locked memory", strerror(errno));
  if (!write_text("/proc/self/oom_score_adj", "-1000")) miss("oom score -1000", strerror(errno));
  datagrams[0] = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  datagrams[1] = socket(AF_INET6, SOCK_DGRAM | SOCK_CLOEXEC, 0);
  board->guards[me].pid = (uint64_t) getpid();
  say('H', watches, missing, strlen(missing));
  read_loop_clock();
  board->guards[me].beat = at.boot;
  for (int i = 0; i < CELLS; i++, c++) {
    uint64_t mine = (uint64_t) me + 1, epoch = c->epoch;
    bool armed = epoch != 0 && (c->armed[0] == epoch || c->armed[1] == epoch);
    atomic_compare_exchange_strong(&c->owner, &mine, 0);
    c->armed[me] = 0; /* that was the guard before us */
    if (armed) arm_and_say(&watches[i], epoch, true);
    if (armed && watches[i].epoch == 0) watches[i].refused = epoch;
  }
}

static bool is_over(void) {
  bool busy = false, hour = gone_since != 0 && at.boot - gone_since > 3600 * SECOND;
  if (board->guards[me].pid != (uint64_t) getpid()) return true; /* another took our place */
  for (struct watch *w = watches; w < watches + CELLS; w++) {
    /* An unconfirmed epoch stays armed in its cell: the daemon that ends us may die before it notes that. */
    bool unconfirmed = board->end >= 2 && w != watches && cell_of(w)->phase != CONFIRMED;
    if (board->end != 0 && w->epoch != 0) unconfirmed ? forget(w) : disarm(w);
    busy |= w->epoch != 0 && w != watches && cell_of(w)->phase != CONFIRMED;
  }
  bool stays = board->end < 2 && (stays_for_device() || (board->end == 0 && (busy || !hour)));
  if (stays && (busy || gone_since == 0 || !is_final_shutdown() || !prepare_device_for_shutdown())) {
    return false;
  }
  leave_device();
  board->guards[me].pid = 0;
  tidy_all();
  leave_cgroup();
  return true;
}

static void look_at_peer(struct pollfd *polled) {
  static pid_t pid;
  static int handle = -1;
  static bool dead = true;
  pid_t said = (pid_t) board->guards[!me].pid;
  uint64_t beat = board->guards[!me].beat;
  if (polled->revents != 0) dead = true;
  if (said != pid) {
    if (handle >= 0) close(handle);
    handle = said == 0 ? -1 : handle_of(pid = said);
    dead = handle < 0;
  }
  peer_lost = dead || (at.boot > beat && at.boot - beat > board->k / 2);
  *polled = (struct pollfd){dead ? -1 : handle, POLLIN, 0};
}

/* The pidfd and the parent's pid change only when the daemon's last thread has freed its memory. That thread
   may have normal priority, and on a busy machine need longer than a short lease lasts. The first thread of
   a JVM ends only with the process. It is looked at after a signal: one comes when a parent thread ends. */
static bool is_daemon_gone(bool signalled) {
  struct process p;
  pid_t daemon = (pid_t) board->daemon;
  return getppid() != daemon || (signalled && read_process(daemon, &p) == 1 && p.exiting);
}

static void end_child(pid_t pid, int status) {
  if (end_freezer(pid, status) || end_trial(pid, status)) return;
  if (pid != holder) return end_job(pid, status);
  holder = 0;
  if (WIFEXITED(status)) complain("cannot start the process that keeps it open");
}

int keep_guard(const char *folder) {
  struct pollfd polls[5] = {{0}};
  uint64_t planned = UINT64_MAX, worst[2] = {0}, turned = 0, worked = 0;
  int signals = begin(folder);
  const char *trouble = open_board();
  if (trouble != NULL) die(trouble);
  begin_guard();
  during_work = keep_deadlines;
  must(prctl(PR_SET_PDEATHSIG, SIGCHLD), "ask for a signal at the daemon's exit");
  int daemon = handle_of((pid_t) board->daemon);
  for (;;) {
    read_loop_clock();
    uint64_t begun = at.boot;
    uint64_t late = at.boot > planned ? at.boot - planned : 0;
    if (at.boot - turned > 60 * SECOND) turned = at.boot, worst[1] = worst[0], worst[0] = 0;
    if (late > worst[0]) worst[0] = late;
    board->guards[me].late = worst[0] > worst[1] ? worst[0] : worst[1];
    board->guards[me].beat = at.boot;
    wake = board->k < 8 * MILLI ? MILLI : board->k / 8;
    if (gone_since == 0 && is_daemon_gone(polls[2].revents != 0)) gone_since = at.boot;
    look_at_peer(&polls[4]);
    serve(serve_guard);
    reap(end_child);
    if (is_over()) return 0;
    watch_all();
    feed();
    flush();
    /* Half of a core at most: we are ahead of what is to die. By processor time: who was stopped is late. */
    uint64_t work = read_clock(CLOCK_PROCESS_CPUTIME_ID), spent = work - worked;
    worked = work;
    if (wake < spent) wake = spent < board->k / 8 ? spent : board->k / 8;
    await_all(polls, signals);
    polls[3] = (struct pollfd){gone_since != 0 ? -1 : daemon, POLLIN, 0};
    planned = begun + spent + wake; /* not from now: who was held up at its work is late too */
    must(ppoll(polls, 5, &(struct timespec){(time_t) (wake / SECOND), (long) (wake % SECOND)}, NULL), "poll");
    drain(&polls[2]);
    hear(&polls[0]);
  }
}
