#define _GNU_SOURCE
#include "launcher.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../common/census.h"
#include "../common/frames.h"
#include "../common/oom.h"
#include "../common/scripts.h"
#include "../common/trees.h"

enum {
  LAUNCHES = 4096,         /* known at once: running, or with something of their session or output left */
  OWN_DESCRIPTORS = 32,    /* beside one for each launch */
  OUT_RESERVE = 64 * 1024, /* output may not fill this part: it is for endings and answers */
  CHUNK = 16 * 1024,
  TAIL = 4096,             /* the end of a script's output, kept for its report */
  SWEEP = 128,             /* ended launches before their sessions are looked at unasked */
};

/* Output is read at a bounded rate, so a script that writes without end waits for its pipe and does not keep
   a real-time process busy; and only a part of that is passed on to the daemon. Times are in nanoseconds. */
enum {
  READ_COST = 600 * 1000,        /* of one read, for all scripts together: at most 27 MB a second */
  READ_BURST = 16 * READ_COST,
  FORWARD_RATE = 16 * 1024,      /* bytes a second of one launch */
  FORWARD_BURST_SECONDS = 16,
};
static uint64_t reads_paid_at; /* when the reads so far are within the rate */

struct launch {
  uint64_t id;
  pid_t leader;      /* the script's pid, also its session and process group; 0: this place is free */
  int promotes;      /* the cell of whose group it is a promote; 0: of none */
  int output;        /* our end of its pipe; -1: closed */
  int status;        /* of waitpid, once ended */
  size_t tail;       /* bytes in tails[] */
  uint64_t dropped;  /* bytes of output that found no room or exceeded the rate, and are not yet admitted */
  uint64_t paid_at;  /* when the output passed on so far is within FORWARD_RATE */
  const struct cell *limited; /* of a status or a takedown: the group whose limit may keep it from its work */
  uint64_t refused;  /* that group's refused forks at its start */
  bool reserved;     /* it takes something down */
  bool ended, told;  /* its own process ended; the daemon was told */
  bool inhabited;    /* the last look saw a living process of its session */
  bool empty;        /* nobody is left of its session, for ever */
  bool doomed;       /* its session is being killed */
  bool adopted;      /* begun by a launcher before this one */
};
static struct launch launches[LAUNCHES];
static char (*tails)[TAIL]; /* a page costs memory only once it was used */
static int used;            /* places from here on were never taken */
static int capacity;        /* places that the limit on descriptors allows; a quarter is reserved */
static int ended_since_look;
#define EACH(l) for (struct launch *l = launches; l < launches + used; l++)

static struct failure *failures; /* of each place */
enum how { EXITED, SIGNALLED, NOT_BEGUN };

static void put_ending(uint64_t id, enum how how, int value, const char *text, size_t length) {
  static struct { uint32_t how, value; char text[TAIL]; } body;
  body.how = htobe32((uint32_t) how);
  body.value = htobe32((uint32_t) value);
  memcpy(body.text, text, length);
  put('E', id, &body, 8 + length);
}

static void put_not_begun(uint64_t id, const char *step, int error) {
  char why[256];
  int length = snprintf(why, sizeof why, "cannot %s: %s", step, strerror(error));
  put_ending(id, NOT_BEGUN, error, why, (size_t) length);
}

/* ---- Who is left of a session ---- */

/* Session numbers come round again. Every process that a script began descends from us, its subreaper; a
   stranger does not. Lost on the way up (a parent ended meanwhile): rather count one too many. */
static bool descends(const struct launch *l, struct process p) {
  for (int i = 0; !l->adopted && p.parent != getpid() && i < 10000; i++) {
    if (p.parent <= 1) return false;
    if (read_process(p.parent, &p) != 1) return true;
  }
  return true;
}

static void kill_member(pid_t pid, pid_t session) {
  int handle = handle_of(pid); /* since looking, the pid may have changed hands */
  if (handle < 0) return;      /* gone; or seen again by the next look */
  struct process p;
  if (read_process(pid, &p) == 1 && p.session == session) kill_through(handle);
  close(handle);
}

/* To ask for a session is far quicker than to read a line of /proc, and the next master waits for it. */
static bool is_stranger(pid_t pid) {
  pid_t session = getsid(pid);
  EACH(l) {
    if (l->leader != 0 && l->leader == session) return false;
  }
  return session >= 0;
}

/* Twice, since /proc is no snapshot: who forks behind the reader and ends ahead of it escapes one pass. (What
   forks for ever, faster than it is read, escapes all; that takes cgroups.) Cannot know: inhabited. */
static void look(void) {
  bool whole = true;
  EACH(l) l->inhabited = false;
  for (int pass = 0; pass < 2; pass++) {
    rewind_proc();
    for (pid_t pid; (pid = next_pid()) != 0;) {
      struct process p;
      int found = is_stranger(pid) ? 0 : read_process(pid, &p);
      whole &= found >= 0;
      if (found <= 0 || !p.lives || p.session == 0) continue;
      EACH(l) {
        if (l->leader != p.session || l->empty || !descends(l, p)) continue;
        l->inhabited = true;
        if (l->doomed) kill_member(pid, p.session);
      }
    }
    whole &= proc.filled == 0;
  }
  EACH(l) l->empty |= whole && l->ended && !l->inhabited;
  ended_since_look = 0;
}

/* ---- A script's life ---- */

static void charge(uint64_t *paid_at, uint64_t cost) {
  uint64_t time = read_clock(CLOCK_MONOTONIC);
  *paid_at = (*paid_at > time ? *paid_at : time) + cost;
}

static uint64_t debt(uint64_t paid_at) {
  uint64_t time = read_clock(CLOCK_MONOTONIC);
  return paid_at > time ? paid_at - time : 0;
}

static void pump(struct launch *l, int reads) {
  static char chunk[CHUNK];
  while (reads-- > 0 && l->output >= 0) {
    ssize_t n = read(l->output, chunk, sizeof chunk);
    if (n < 0 && errno == EAGAIN) return;
    if (n <= 0) {
      close(l->output);
      l->output = -1;
      return;
    }
    size_t fresh = n > TAIL ? TAIL : (size_t) n;
    size_t kept = l->tail + fresh > TAIL ? TAIL - fresh : l->tail;
    char *tail = tails[l - launches];
    memmove(tail, tail + l->tail - kept, kept);
    memcpy(tail + kept, chunk + n - fresh, fresh);
    l->tail = kept + fresh;
    /* A gap is admitted (by tell) before anything that came after it. */
    bool fits = l->dropped == 0 && room() >= OUT_RESERVE + HEADER + (size_t) n;
    if (fits && debt(l->paid_at) < FORWARD_BURST_SECONDS * SECOND) {
      put('O', l->id, chunk, (size_t) n);
      charge(&l->paid_at, (uint64_t) n * SECOND / FORWARD_RATE);
    } else {
      l->dropped += (uint64_t) n;
    }
  }
}

/* Guards must know of a promote that is at work: what it does may come after the demote. `more` is about to
   begin, and counts before it can look whether it may. */
static void count_promotes(int cell, uint64_t more) {
  EACH(l) more += l->promotes == cell && l->leader != 0 && !l->ended;
  board->promotes[cell] = board->promotes[cell] >> 16 << 16 | more;
}

/* A shell that cannot fork exits with an ordinary code, after which R5 could confirm a demotion that has not
   run. The 1 of a periodic status may be its verdict. */
static bool could_not_fork(const struct launch *l) {
  int code = WIFEXITED(l->status) ? WEXITSTATUS(l->status) : 0;
  bool answers = code == 0 || (code >= 90 && code <= 93) || (code == 1 && !l->reserved);
  return !answers && l->limited != NULL && refused_forks(l->limited) != l->refused;
}

static bool is_status(const struct order *order) {
  for (char **v = order->variables; *v != NULL; v++) {
    if (strcmp(*v, "KOI_ACTION=status") == 0) return true;
  }
  return false;
}

static void end_launch(pid_t pid, int status) {
  EACH(l) {
    if (l->leader != pid || l->ended) continue;
    pump(l, 1024 * 1024 / CHUNK); /* what it said before it ended; few pipes hold more */
    l->status = status;
    l->ended = true;
    struct failure *f = &failures[l - launches];
    if (f->step == NULL && could_not_fork(l)) {
      *f = (struct failure){"start programs, because its group is at the limit of processes", EAGAIN};
    }
    if (l->promotes != 0) count_promotes(l->promotes, 0);
    ended_since_look++;
  }
}

/* What must not be lost waits in its launch's place until there is room. */
static void tell(void) {
  EACH(l) {
    if (l->leader == 0 || room() < ANSWER) continue;
    bool last = (l->ended && !l->told) || l->output < 0;
    bool due = l->dropped > 0 && (last || debt(l->paid_at) < (FORWARD_BURST_SECONDS - 1) * SECOND);
    if (due && room() >= BUFFER / 2) { /* not sooner: one long gap rather than many short ones */
      put('D', l->id, &(uint64_t){htobe64(l->dropped)}, 8);
      l->dropped = 0;
    }
    const struct failure *f = &failures[l - launches];
    const char *tail = tails[l - launches];
    if (!l->ended || l->told) ; /* nothing to say of its end */
    else if (f->step != NULL) put_not_begun(l->id, f->step, f->error);
    else if (WIFEXITED(l->status)) put_ending(l->id, EXITED, WEXITSTATUS(l->status), tail, l->tail);
    else put_ending(l->id, SIGNALLED, WTERMSIG(l->status), tail, l->tail);
    l->told = l->ended;
    if (!l->empty || l->output >= 0) continue;
    put('G', l->id, NULL, 0);
    l->leader = 0;
  }
}

/* `reserved`: it takes something down, so it must not fail because of what other groups have begun. */
static struct launch *take_place(uint64_t id, bool reserved) {
  int free = 0, limit = reserved ? capacity : capacity - capacity / 4;
  for (int tries = 0; tries < 2; tries++) {
    if (ended_since_look >= SWEEP || tries > 0) {
      look();
      tell();
    }
    for (free = 0; free < used && launches[free].leader != 0;) free++;
    if (free < limit) break;
  }
  if (free >= limit) return NULL;
  if (free == used) used++;
  launches[free] = (struct launch){.id = id, .output = -1};
  failures[free] = (struct failure){NULL, 0};
  return &launches[free];
}

static void launch(uint64_t id, const struct order *order, const struct seat *seat, bool reserved) {
  int ends[2], cell = seat->tree == PROMOTED ? (int) (seat->cell - board->cells) : 0;
  struct launch *l = take_place(id, reserved);
  if (l == NULL) return put_not_begun(id, "keep track of more scripts with living children", EUSERS);
  if (pipe2(ends, O_CLOEXEC) != 0) return put_not_begun(id, "make a pipe", errno);
  if (seat->cell != NULL && seat->tree != EMERGENCY && (reserved || is_status(order))) {
    l->limited = seat->cell;
    l->refused = refused_forks(seat->cell);
    l->reserved = reserved;
  }
  if (cell != 0) count_promotes(cell, 1);
  pid_t pid = fcntl(ends[0], F_SETFL, O_NONBLOCK) == 0 ? fork_into(seat) : -1;
  if (pid == 0) become(order, ends[1], seat, &failures[l - launches]);
  int error = errno;
  close(ends[1]);
  if (pid < 0) {
    if (cell != 0) count_promotes(cell, 0);
    close(ends[0]);
    return put_not_begun(id, "fork", error);
  }
  EACH(old) {
    if (old->leader == pid) old->empty = old->ended = true; /* else its number had not come round */
  }
  l->leader = pid;
  l->promotes = cell;
  l->output = ends[0];
  put('B', id, &(uint32_t){htobe32((uint32_t) pid)}, 4);
}

/* ---- From the daemon ---- */

static struct launch *find(uint64_t id) {
  EACH(l) {
    if (l->leader != 0 && l->id == id) return l;
  }
  return NULL;
}

static struct launch *find_in(const unsigned char *ids, size_t i) {
  struct launch *l = find(long_number(ids + 8 * i));
  return l == NULL || l->empty ? NULL : l;
}

static void doom(const unsigned char *ids, size_t count) {
  for (size_t i = 0; i < count; i++) {
    struct launch *l = find_in(ids, i);
    if (l == NULL) continue;
    l->doomed = true;
    /* Not reaped yet, so the number is its own; it may not have its session yet. */
    if (!l->ended && kill(l->leader, SIGKILL) != 0) perror("koi-guard: kill");
  }
  kill_looks = KILL_LOOKS;
}

static void go_on_killing(void) {
  if (kill_looks == 0) return;
  bool left = false;
  look();
  EACH(l) left |= l->doomed && !l->empty;
  kill_looks = left ? kill_looks - 1 : 0;
  EACH(l) l->doomed &= kill_looks > 0;
}

static void survey(uint64_t ticket, const unsigned char *ids, size_t count) {
  static uint64_t alive[LAUNCHES];
  size_t found = 0;
  reap(end_launch);
  look();
  for (size_t i = 0; i < count && found < LAUNCHES; i++) {
    const struct launch *l = find_in(ids, i);
    if (l != NULL) alive[found++] = htobe64(l->id);
  }
  put('S', ticket, alive, 8 * found);
}

static void terminate(const struct launch *l) {
  if (l == NULL || l->ended) return;
  if (kill(-l->leader, SIGTERM) != 0 && kill(l->leader, SIGTERM) != 0) perror("koi-guard: terminate");
}

static bool adopt(uint64_t id, const unsigned char *body) {
  EACH(kept) {
    bool unnamed = kept->id == 0 && kept->leader != 0; /* since an upgrade */
    if (unnamed && kept->leader == (pid_t) number(body)) return kept->id = id, true;
  }
  struct launch *l = take_place(id, true);
  if (l == NULL) return false;
  l->leader = (pid_t) number(body);
  l->ended = l->told = l->adopted = true;
  return l->leader > 1;
}

/* ---- Upgrade (README, Handover) ---- */

static const char state_variable[] = "KOI_LAUNCHER_STATE";

/* The process stays, so it remains the subreaper of all services and the reader of their output. Only the
   program is replaced. The next one finds a line with the ticket, and one for each session. */
static void upgrade(uint64_t ticket, char *program) {
  int state = memfd_create("koi-launcher", 0);
  bool written = state >= 0 && dprintf(state, "1 %llu\n", (unsigned long long) ticket) > 0;
  EACH(l) {
    if (l->leader == 0) continue;
    terminate(l); /* only checks and watchers run, and nobody waits for them any more */
    l->id = 0;
    written = written && (l->output < 0 || fcntl(l->output, F_SETFD, 0) == 0);
    written = written
        && dprintf(state, "%d %d %d %d %d\n", l->leader, l->output, l->ended, l->empty, l->adopted) > 0;
  }
  if (open_board() == NULL) lift_group_limits();
  char text[16];
  snprintf(text, sizeof text, "%d", state);
  if (run_argument[0] != '/') errno = EINVAL; /* the folder that it is relative to was left */
  else if (written && lseek(state, 0, SEEK_SET) == 0 && setenv(state_variable, text, 1) == 0) {
    drop_oom_protection(); /* an older program would pass it on to the services */
    execv(program, (char *[]){program, "launcher", (char *) run_argument, NULL});
  }
  const char *why = strerror(errno);
  protect_from_oom_killer();
  unsetenv(state_variable);
  if (state >= 0) close(state);
  put('U', ticket, why, strlen(why));
}

static void resume(int descriptor) {
  unsigned long long ticket = 0;
  FILE *state = fdopen(descriptor, "r");
  if (state == NULL) die("open the state of the launcher before");
  errno = EINVAL;
  if (fscanf(state, "1 %llu", &ticket) != 1) die("read the state of the launcher before");
  int leader, output, ended, empty, adopted;
  while (fscanf(state, "%d %d %d %d %d", &leader, &output, &ended, &empty, &adopted) == 5) {
    if (used == LAUNCHES) die("keep all launches of the launcher before");
    if (output >= 0) must(fcntl(output, F_SETFD, FD_CLOEXEC), "keep a script's output");
    launches[used++] = (struct launch){.leader = leader, .output = output, .ended = ended, .told = ended,
        .empty = empty, .adopted = adopted};
  }
  fclose(state);
  unsetenv(state_variable);
  put('U', ticket, NULL, 0);
}

/* A launch in a tree, or who is left of one. */
static bool serve_tree(char kind, uint64_t id, char *body, size_t length, struct order *order) {
  size_t head = 16;
  if (length < head || number(body) >= CELLS || (kind == 'X' && length != head)) return false;
  const char *trouble = open_board();
  uint32_t what = number(body + 4);
  if (kind != 'X' && (what >= ALL || !parse(body + head, length - head, order))) return false;
  if (trouble == NULL) {
    struct seat seat = {&board->cells[number(body)], what, long_number(body + 8)};
    errno = EINVAL;
    if (!is_name(seat.cell->group, sizeof seat.cell->group)) trouble = "find its group's cell";
    else if (board->mode == 0) trouble = "find out about cgroups before a guard has";
    else if (kind != 'X') return launch(id, order, &seat, kind == 'j'), true;
    else {
      seat.tree = seat.n == 0 ? ALL : PROMOTED;
      bool left = inhabited_in_round(&seat, what & 1, true);
      if (seat.n == 0) seat.tree = EMERGENCY, left |= inhabited_in_round(&seat, what & 1, true);
      return put('X', id, &(uint32_t){htobe32(left)}, 4), true;
    }
  }
  if (kind != 'X') put_not_begun(id, trouble, errno);
  else put('X', id, &(uint32_t){htobe32(1)}, 4); /* cannot know */
  return true;
}

/* False: it makes no sense. */
static bool serve_launcher(char kind, uint64_t id, unsigned char *body, size_t length) {
  static struct order order;
  switch (kind) {
    case 'L': case 'l':
      if (!parse((char *) body, length, &order)) return false;
      return launch(id, &order, &(struct seat){0}, kind == 'l'), true;
    case 'J': case 'j': case 'X': return serve_tree(kind, id, (char *) body, length, &order);
    case 'T': return length == 0 && (terminate(find(id)), true);
    case 'K': return length % 8 == 0 && (doom(body, length / 8), true);
    case 'S': return length % 8 == 0 && (survey(id, body, length / 8), true);
    case 'A': return length == 4 && adopt(id, body);
    case 'U': return length > 1 && body[length - 1] == 0 && (upgrade(id, (char *) body), true);
    default: return false;
  }
}

int live(const char *folder) {
  static struct pollfd polls[3 + LAUNCHES];
  const char *state = getenv(state_variable);
  keeps_descriptors = state != NULL;
  int signals = begin(folder);
  if (state == NULL) must(let_daemon_pass(), "let the daemon pass");
  protect_from_oom_killer();
  struct rlimit files;
  must(getrlimit(RLIMIT_NOFILE, &files), "read the limit on open files");
  capacity = files.rlim_cur >= LAUNCHES + OWN_DESCRIPTORS ? LAUNCHES : (int) files.rlim_cur - OWN_DESCRIPTORS;
  failures = memory(LAUNCHES * sizeof *failures);
  tails = memory(LAUNCHES * sizeof *tails);
  if (failures == NULL || tails == NULL) die("share memory");
  if (state != NULL) resume(atoi(state));
  for (;;) {
    reap(end_launch);
    go_on_killing();
    begin_round();
    serve(serve_launcher);
    bool children = reap(end_launch);
    tell();
    flush();
    /* Without a daemon the services go on; somebody has to drain their pipes and reap them. */
    if (in_closed && !children && kill_looks == 0 && out_length == 0) return tidy_all(), 0;
    await_all(polls, signals);
    uint64_t owed = debt(reads_paid_at);
    bool paused = owed > READ_BURST;
    for (int i = 0; i < used; i++) {
      polls[3 + i] = (struct pollfd){paused ? -1 : launches[i].output, POLLIN, 0};
    }
    int millis = kill_looks != 0 ? 2 : waiting && may_serve() ? 0 : paused ? (int) (owed / MILLI) : -1;
    must(poll(polls, 3 + (nfds_t) used, millis), "poll");
    drain(&polls[2]);
    hear(&polls[0]);
    for (int i = 0; i < used; i++) {
      if (polls[3 + i].revents != 0) pump(&launches[i], 1);
      if (polls[3 + i].revents & POLLIN) charge(&reads_paid_at, READ_COST);
    }
  }
}
