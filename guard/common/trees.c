#define _GNU_SOURCE
#include "trees.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "suspension_word.h"

enum { PF_EXITING = 4 }; /* of the flags in /proc/PID/stat */

/* As in the daemon's ProcessLimitWatch: the cgroup whose limit a new group gets, and the daemon's own. */
#define NEW_GROUP ".new"
#define DAEMON_CGROUP "/koi-daemon"

struct folder proc;

static const char *next_entry(struct folder *f) {
  if (f->at >= f->filled) {
    f->filled = f->file < 0 ? -1 : syscall(SYS_getdents64, f->file, f->entries, sizeof f->entries);
    f->at = 0;
    if (f->filled <= 0) return NULL; /* 0: that was all */
  }
  const char *entry = f->entries + f->at;
  f->at += *(const uint16_t *) (entry + 16);
  return entry + 19;
}

void rewind_proc(void) { proc.filled = proc.at = lseek(proc.file, 0, SEEK_SET); }

pid_t next_pid(void) {
  for (const char *name; (name = next_entry(&proc)) != NULL;) {
    if (*name >= '1' && *name <= '9') return (pid_t) strtol(name, NULL, 10);
  }
  return 0;
}

int read_process(pid_t pid, struct process *p) {
  char path[32], line[1024], state;
  unsigned flags;
  long threads;
  unsigned long long begun;
  snprintf(path, sizeof path, "/proc/%d/stat", pid);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return errno == ENOENT || errno == ESRCH ? 0 : -1;
  ssize_t n = read(file, line, sizeof line - 1);
  int error = errno;
  close(file);
  if (n <= 0) return n == 0 || error == ESRCH ? 0 : -1;
  line[n] = 0;
  const char *name = strchr(line, '('), *rest = strrchr(line, ')'); /* it may hold both */
  const char *format = ") %c %d %*d %d %*d %*d %u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %ld %*d %llu";
  if (name == NULL || rest == NULL) return -1;
  if (sscanf(rest, format, &state, &p->parent, &p->session, &flags, &threads, &begun) != 6) return -1;
  p->exiting = (flags & PF_EXITING) != 0;
  p->begun = begun;
  snprintf(p->name, sizeof p->name, "%.*s", (int) (rest - name - 1), name + 1);
  p->headless = state == 'Z' && threads > 1;
  p->lives = (state != 'Z' && state != 'X') || threads > 1;
  return 1;
}

int handle_of(pid_t pid) { return (int) syscall(SYS_pidfd_open, pid, 0); }

void kill_through(int handle) {
  static int said;
  if (syscall(SYS_pidfd_send_signal, handle, SIGKILL, NULL, 0) == 0) return;
  if (errno == ESRCH || errno == said) return;
  said = errno;
  perror("koi-guard: kill");
}

const char *tree_name(const struct seat *s) {
  static char name[24];
  if (s->tree == SHARED || s->tree == FREEZER) return s->tree == SHARED ? "shared" : "freezer";
  if (s->tree != PROMOTED) return s->tree == BASE ? "base" : "emergency";
  snprintf(name, sizeof name, "e%llu", (unsigned long long) s->n);
  return name;
}

/* These trees are in the guards' cgroup, outside the services' limits of processes. */
static bool is_of_guards(const char *tree) {
  return strcmp(tree, "freezer") == 0 || strcmp(tree, "emergency") == 0;
}

static const char *path_of(bool of_guards, const char *group, const char *tree, const char *file) {
  static char path[1400];
  const char *suffix = of_guards ? "-guard" : "";
  snprintf(path, sizeof path, "%.1023s%s/%.127s/%.80s/%s", board->trees, suffix, group, tree, file);
  return path;
}

const char *tree_path(const struct cell *c, const char *tree, const char *file) {
  return path_of(is_of_guards(tree), c->group, tree, file);
}

/* Whether it worked shows when it is joined. */
void make_tree(const struct seat *s) {
  char limit[32];
  bool of_guards = is_of_guards(tree_name(s));
  mkdir(board->trees, 0755); /* also for the guards' trees: the next daemon finds them by this one */
  if (of_guards) mkdir(guards_cgroup(""), 0755);
  bool is_new = mkdir(path_of(of_guards, s->cell->group, "", ""), 0755) == 0;
  if (is_new && read_text(path_of(of_guards, NEW_GROUP, "", "pids.max"), limit, sizeof limit) > 0) {
    write_text(tree_path(s->cell, "", "pids.max"), limit);
  }
  mkdir(tree_path(s->cell, tree_name(s), ""), 0755);
}

uint64_t refused_forks(const struct cell *c) {
  char events[64];
  uint64_t count = 0;
  for (int i = 0; i < 2 && board->mode == 1; i++) {
    /* The parent's pids.events includes other groups. Before Linux 6.11, the group's has all its refusals. */
    const char *file = i == 0 ? "pids.events" : "pids.events.local";
    read_text(path_of(false, i == 0 ? c->group : "", "", file), events, sizeof events);
    if (strncmp(events, "max ", 4) == 0) count += strtoull(events + 4, NULL, 10);
  }
  return count;
}

void lift_group_limits(void) {
  if (board->mode == 1) write_text(path_of(false, "", "", "cgroup.subtree_control"), "-pids");
}

static bool is_promoted(const char *tree) { return tree[0] == 'e' && tree[1] >= '0' && tree[1] <= '9'; }

void tidy(const struct cell *c, bool all) {
  struct folder f = {.file = open(tree_path(c, "", ""), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  for (const char *name; (name = next_entry(&f)) != NULL;) {
    if (name[0] != '.' && (all || is_promoted(name))) rmdir(path_of(false, c->group, name, ""));
  }
  if (f.file >= 0) close(f.file);
  if (!all) return;
  rmdir(tree_path(c, "", ""));
  rmdir(tree_path(c, "freezer", ""));
  rmdir(tree_path(c, "emergency", ""));
  rmdir(path_of(true, c->group, "", ""));
}

void tidy_all(void) {
  if (board == NULL || board->mode != 1) return;
  bool takes_down = false;
  for (int i = 1; i < CELLS; i++) {
    if (!is_name(board->cells[i].group, sizeof board->cells[i].group)) continue;
    tidy(&board->cells[i], true);
    takes_down |= access(path_of(true, board->cells[i].group, "", ""), F_OK) == 0;
  }
  if (takes_down) return;
  rmdir(path_of(false, NEW_GROUP, "", ""));
  rmdir(board->trees);
  rmdir(guards_cgroup("")); /* if the guards have left */
}

bool is_ours(pid_t pid) {
  uint64_t own = (uint64_t) pid;
  bool known = own == board->launcher || own == board->former;
  if (!known && own != board->guards[0].pid && own != board->guards[1].pid) return false;
  char path[32], line[PATH_MAX + 256];
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t n = read_text(path, line, sizeof line);
  const char *use = line + strlen(line) + 1, *folder = use < line + n ? use + strlen(use) + 1 : line + n;
  return folder < line + n && strcmp(folder, run_argument) == 0;
}

const char *read_mark(pid_t pid) {
  static char environment[BUFFER];
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/environ", pid);
  size_t n = read_text(path, environment, sizeof environment);
  for (char *v = environment; v < environment + n; v += strlen(v) + 1) {
    if (strncmp(v, "KOI_TREE=", 9) == 0) return v + 9;
  }
  return NULL;
}

/* Without cgroups: what stands in its environment, or in its name while it is between fork and exec.
   1: it belongs there, 0: elsewhere, -1: it says nothing. */
static int marked(pid_t pid, const struct process *p, const struct seat *s) {
  static char mark[256];
  int length = snprintf(mark, sizeof mark, "%.63s/%.127s/", board->node, s->cell->group), cell, tree;
  if (sscanf(p->name, "koi-enter-%d.%d", &cell, &tree) == 2) {
    if (!is_ours(p->parent)) return 0; /* another node's on this machine, or one that the latch will stop */
    return cell == s->cell - board->cells && (s->tree == ALL ? tree != EMERGENCY : tree == (int) s->tree);
  }
  const char *said = read_mark(pid);
  if (said == NULL) return -1;
  if (strncmp(said, mark, (size_t) length) != 0) return 0;
  return s->tree == ALL ? strcmp(said + length, "emergency") != 0 : strcmp(said + length, tree_name(s)) == 0;
}

/* Who says nothing goes with the nearest ancestor that does, below us. If none does it counts to every tree:
   rather one too many; but to no epoch's that was there before it, as a server is that `start` began and that
   has written over its environment. As marked() answers. */
static int belongs(pid_t pid, const struct seat *s) {
  struct process p, up;
  if (is_ours(pid) || read_process(pid, &p) != 1 || !p.lives || p.session == 0) return 0;
  uint64_t begun = p.begun, first = board->promotes[s->cell - board->cells] >> 16;
  int says = marked(pid, &p, s);
  pid_t top = p.parent;
  for (int i = 0; says < 0 && top > 1 && !is_ours(top) && i < 10000; i++) {
    top = read_process(top, &up) == 1 ? up.parent : 0;
  }
  if (says < 0 && !is_ours(top)) return 0; /* a stranger, as most are: they cost no second look */
  for (pid = p.parent; says < 0 && pid != top; pid = p.parent) {
    if (read_process(pid, &p) != 1) break;
    says = marked(pid, &p, s);
  }
  return says < 0 && s->tree == PROMOTED && begun < first ? 0 : says;
}

/* Then even a process of another tree says nothing, neither what it is nor where it belongs. */
static bool is_in_exec(pid_t pid) {
  char path[32], first[2];
  struct process p;
  if (read_process(pid, &p) == 1 && p.headless) return false; /* has nothing to say any more either */
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  return read_text(path, first, sizeof first) == 0;
}

/* What a guard runs in a cut is not of the trees that are cut, but says so only when its exec is through. */
static bool is_of_guard(pid_t pid) {
  struct process p;
  uint64_t parent = read_process(pid, &p) == 1 ? (uint64_t) p.parent : 0;
  return parent != 0 && (parent == board->guards[0].pid || parent == board->guards[1].pid);
}

/* cgroup.kill signals the first thread of each process, which does nothing where that has ended. (What is
   read are whole lines, a page of them at most; who is missing is seen by the next look.) */
static void kill_headless(bool of_guards, const struct cell *c, const char *tree) {
  static char pids[8192];
  read_text(path_of(of_guards, c->group, tree, "cgroup.procs"), pids, sizeof pids);
  for (char *next = pids; *next >= '1' && *next <= '9'; next += *next == '\n') {
    pid_t pid = (pid_t) strtol(next, &next, 10);
    int handle = handle_of(pid);
    struct process p;
    if (handle >= 0 && read_process(pid, &p) == 1 && p.headless) kill_through(handle);
    if (handle >= 0) close(handle);
  }
}

/* With the cgroups that a service has made inside it. */
static bool remove_cgroup(int parent, const char *name) {
  if (unlinkat(parent, name, AT_REMOVEDIR) == 0 || errno == ENOENT) return true;
  struct folder f = {.file = openat(parent, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (f.file < 0) return false;
  for (const char *inner; (inner = next_entry(&f)) != NULL;) {
    if (strcmp(inner, ".") != 0 && strcmp(inner, "..") != 0) remove_cgroup(f.file, inner);
  }
  close(f.file);
  return unlinkat(parent, name, AT_REMOVEDIR) == 0;
}

static bool inhabited_at(bool of_guards, const struct cell *c, const char *tree, bool cut) {
  char events[256];
  if (cut && write_text(path_of(of_guards, c->group, tree, "cgroup.kill"), "1")) {
    kill_headless(of_guards, c, tree);
  }
  int file = open(path_of(of_guards, c->group, tree, "cgroup.events"), O_RDONLY | O_CLOEXEC);
  if (file < 0) return errno != ENOENT;
  ssize_t n = read(file, events, sizeof events - 1);
  close(file);
  events[n > 0 ? n : 0] = 0;
  if (n <= 0) return errno != ENODEV;
  if (strstr(events, "populated 0") == NULL) return true;
  /* A frozen tree would freeze the next launch. Unlike a thaw, its removal is harmless if it comes late. */
  read_text(path_of(of_guards, c->group, tree, "cgroup.freeze"), events, sizeof events);
  return cut && events[0] == '1' && !remove_cgroup(AT_FDCWD, path_of(of_guards, c->group, tree, ""));
}

/* Up to 0.5.0 the guards' trees were beside the others, and that run may have left processes there. */
static bool inhabited_cgroup(const struct cell *c, const char *tree, bool cut) {
  bool found = is_of_guards(tree) && inhabited_at(true, c, tree, cut);
  return inhabited_at(false, c, tree, cut) || found;
}

/* The line of a process in the one hierarchy of cgroup v2; "": none. */
static void read_cgroup(pid_t pid, char *line, size_t size) {
  static char text[4096];
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/cgroup", pid);
  read_text(path, text, sizeof text);
  const char *own = strncmp(text, "0::", 3) == 0 ? text : strstr(text, "\n0::");
  snprintf(line, size, "%s", own == NULL ? "" : own + strspn(own, "\n"));
  line[strcspn(line, "\n")] = 0;
}

static bool find_escaped(bool cut, bool (*is_harmless)(pid_t pid)) {
  static char own[4096], line[4096], trees[80], of_guards[80];
  pid_t launcher = (pid_t) board->launcher, former = (pid_t) board->former;
  bool found = false;
  if (launcher == 0 || !is_ours(launcher)) return false;
  if (former == 0 || !is_ours(former)) former = launcher;
  snprintf(trees, sizeof trees, "/koi-%.63s/", board->node);
  snprintf(of_guards, sizeof of_guards, "/koi-%.63s-guard/", board->node);
  read_cgroup(launcher, own, sizeof own);
  rewind_proc();
  for (pid_t pid; (pid = next_pid()) != 0;) {
    struct process p, up;
    beat(); /* thousands take their time */
    int handle = cut ? handle_of(pid) : -1;
    bool below = read_process(pid, &p) == 1 && p.lives && p.session != 0;
    pid_t top = below ? p.parent : 0;
    for (int i = 0; top > 1 && top != launcher && top != former && i < 10000; i++) {
      top = read_process(top, &up) == 1 ? up.parent : 0;
    }
    if (top == launcher || (top == former && top > 1)) {
      read_cgroup(pid, line, sizeof line);
      bool in_tree = strstr(line, trees) != NULL || strstr(line, of_guards) != NULL;
      bool away = line[0] != 0 && strcmp(line, own) != 0 && !in_tree;
      if (away && is_harmless != NULL && is_harmless(pid)) away = false;
      found |= away;
      if (away && handle >= 0) kill_through(handle);
    }
    if (handle >= 0) close(handle);
  }
  return found;
}

bool escaped(bool cut) { return find_escaped(cut, NULL); }

/* Podman starts it in a scope of systemd. It only answers the containers of this machine. */
static bool is_podman_dns(pid_t pid) {
  char link[32], program[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/%d/exe", pid);
  const char *name = readlink(link, program, sizeof program - 1) > 0 ? strrchr(program, '/') : NULL;
  return name != NULL && (strcmp(name, "/aardvark-dns") == 0 || strcmp(name, "/aardvark-dns (deleted)") == 0);
}

bool escapes_freezing(void) { return find_escaped(false, is_podman_dns); }

bool inhabited_cgroups(const struct cell *c, bool cut) {
  bool found = inhabited_cgroup(c, "freezer", cut); /* first, because it may still freeze the others */
  struct folder f = {.file = open(tree_path(c, "", ""), O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
  if (f.file < 0) return errno != ENOENT || found;
  for (const char *name; (name = next_entry(&f)) != NULL;) {
    bool of_services = strcmp(name, "base") == 0 || strcmp(name, "shared") == 0 || is_promoted(name);
    if (of_services) found |= inhabited_cgroup(c, name, cut);
  }
  close(f.file);
  return found || f.filled < 0;
}

bool visit(pid_t pid, const struct seat *s, bool cut) {
  beat(); /* as in escaped */
  int handle = cut ? handle_of(pid) : -1;
  int member = belongs(pid, s);
  if (member < 0 && s->tree == ALL && is_of_guard(pid)) member = is_in_exec(pid) ? 0 : belongs(pid, s);
  bool found = member != 0;
  if (member < 0 && s->tree != ALL) member = is_in_exec(pid) ? 0 : belongs(pid, s);
  if (member != 0 && handle >= 0) kill_through(handle);
  if (handle >= 0) close(handle);
  return found;
}

bool inhabited(const struct seat *s, bool cut) {
  if (board->mode == 1 && s->tree != ALL) return inhabited_cgroup(s->cell, tree_name(s), cut);
  if (board->mode == 1 && access(tree_path(s->cell, "", ""), F_OK) != 0) {
    return errno != ENOENT || inhabited_cgroup(s->cell, "freezer", cut);
  }
  bool found = board->mode == 1 && inhabited_cgroups(s->cell, cut);
  if (board->mode == 1) return escaped(cut) || found; /* he dies with the others, not after them */
  for (int pass = 0; pass < 2; pass++) { /* as in look */
    rewind_proc();
    for (pid_t pid; (pid = next_pid()) != 0;) found |= visit(pid, s, cut);
    found |= proc.filled < 0;
  }
  return found;
}

uint64_t lease_age(const struct cell *c) {
  for (;;) {
    struct moment t0 = {c->t0_boot, c->t0_raw}, t = now();
    if (t0.boot == c->t0_boot && t0.raw == c->t0_raw) return since(t0, t);
  }
}

int refusal(const struct seat *s) {
  const struct cell *c = s->cell;
  if (s->tree != EMERGENCY && s->n <= c->latch) return ECANCELED;
  if (s->tree != PROMOTED) return 0;
  if (c->epoch != s->n || c->phase > ARMED) return ECANCELED; /* also while it is demoted, before the latch */
  if (lease_age(c) >= c->soft || state_in(c->suspension) != RUNNING) return ETIME;
  uint64_t t = read_clock(CLOCK_BOOTTIME);
  for (int i = 0; i < 2; i++) {
    uint64_t beat = board->guards[i].beat;
    if (c->armed[i] != s->n || (t > beat && t - beat > board->k)) return ENOTCONN;
  }
  return 0;
}

const char *find_trees(void) {
  static char line[4096], root[1024], mount[1024], own[1024];
  const char *setting = getenv("KOI_CGROUP");
  if (setting != NULL && strcmp(setting, "off") == 0) return "KOI_CGROUP is off";
  FILE *f = fopen("/proc/self/mountinfo", "re");
  while (f != NULL && fgets(line, sizeof line, f) != NULL) {
    if (strstr(line, " - cgroup2 ") == NULL || mount[0] != 0) continue;
    sscanf(line, "%*s %*s %*s %1023s %1023s", root, mount);
  }
  if (f != NULL) fclose(f);
  if (mount[0] == 0) return "not mounted";
  snprintf(line, sizeof line, "%s/cgroup.kill", board->trees);
  if (board->trees[0] != 0 && access(line, W_OK) == 0) return NULL; /* an earlier run's */
  f = fopen("/proc/self/cgroup", "re");
  while (f != NULL && fgets(line, sizeof line, f) != NULL) sscanf(line, "0::%1023[^\n]", own);
  if (f != NULL) fclose(f);
  char *leaf = strrchr(own, '/');
  if (leaf != NULL && strcmp(leaf, DAEMON_CGROUP) == 0) *leaf = 0;
  size_t skip = strcmp(root, "/") == 0 ? 0 : strlen(root);
  if (own[0] == 0 || strncmp(own, root, skip) != 0) return "our own cgroup is not below its mount";
  const char *below = strcmp(own + skip, "/") == 0 ? "" : own + skip;
  int n = snprintf(board->trees, sizeof board->trees, "%s%s/koi-%s", mount, below, board->node);
  if (n >= (int) sizeof board->trees - 100) return "its path is too long";
  if (mkdir(board->trees, 0755) != 0 && errno != EEXIST) return strerror(errno);
  snprintf(line, sizeof line, "%s/cgroup.kill", board->trees);
  if (access(line, W_OK) == 0) return NULL;
  rmdir(board->trees);
  board->trees[0] = 0;
  return "it has no cgroup.kill, which takes Linux 5.14";
}

const char *cgroup_hierarchy(void) {
  if (access("/sys/fs/cgroup/unified/cgroup.procs", F_OK) == 0) return "/sys/fs/cgroup/unified";
  return access("/sys/fs/cgroup/cgroup.procs", F_OK) == 0 ? "/sys/fs/cgroup" : "/sys/fs/cgroup/systemd";
}

const char *guards_cgroup(const char *file) {
  static char path[1200];
  snprintf(path, sizeof path, "%s-guard/%s", board->trees, file);
  return path;
}

void leave_cgroup(void) {
  static char above[1200];
  if (board->mode != 1) return;
  int length = (int) (strrchr(board->trees, '/') - board->trees);
  snprintf(above, sizeof above, "%.*s/cgroup.procs", length, board->trees);
  if (!write_text(above, "0")) { /* it holds no process while the groups have limits */
    snprintf(above, sizeof above, "%.*s" DAEMON_CGROUP "/cgroup.procs", length, board->trees);
    write_text(above, "0");
  }
  rmdir(guards_cgroup(""));
}
