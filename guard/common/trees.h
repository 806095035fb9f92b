/*
 * The trees that programs run in: cgroups, or what the environment says. Who is left of one, and the killing.
 */
#ifndef KOI_COMMON_TREES_H
#define KOI_COMMON_TREES_H

#include "board.h"

/* Not opendir, which takes memory. */
struct folder { int file; long filled, at; _Alignas(8) char entries[8192]; };
extern struct folder proc;

void rewind_proc(void);
pid_t next_pid(void);

struct process {
  pid_t parent, session;
  bool lives, headless; /* its first thread ended, others work: it shows as a zombie */
  bool exiting;         /* its first thread is ending, or has ended */
  uint64_t begun;       /* ticks since boot */
  char name[16];
};

/* 1: read, 0: gone, -1: cannot know. */
int read_process(pid_t pid, struct process *p);

int handle_of(pid_t pid);

/* Each cause is said once: who may not kill tries again for as long as that process lives. */
void kill_through(int handle);

const char *tree_name(const struct seat *s);
const char *tree_path(const struct cell *c, const char *tree, const char *file);

/* All of it: the launcher of a dead daemon takes away what is empty, while the guards still demote. */
void make_tree(const struct seat *s);

/* Grows whenever a fork in the group meets the limit of processes. */
uint64_t refused_forks(const struct cell *c);

/* Before a handover: an older successor could not restart under them, and a newer one sets them again. */
void lift_group_limits(void);

/* Removes the trees that are empty: those of epochs, or all, and the group's folder. */
void tidy(const struct cell *c, bool all);

void tidy_all(void);

/* A launcher that died leaves its number to a stranger, whose children are none of ours. */
bool is_ours(pid_t pid);

/* The value of a process's KOI_TREE, until the next call; NULL: it has none. */
const char *read_mark(pid_t pid);

/* systemd gives whom `su` or `sudo` begins a session, and with it a cgroup elsewhere. He descends from the
   launcher all the same; of which group he is nobody can tell any more, so he dies with each that is cut. */
bool escaped(bool cut);

/* The same for a suspension, which Podman's DNS server does not prevent (SAFETY S3). */
bool escapes_freezing(void);

/* The base tree and every epoch's, not only the present one's. */
bool inhabited_cgroups(const struct cell *c, bool cut);

/* Without cgroups: whether the process may be in the tree. `cut`: kills it if it is. */
bool visit(pid_t pid, const struct seat *s, bool cut);

/* Is anyone left of it? `cut`: kills them, which takes effect soon; look again. */
bool inhabited(const struct seat *s, bool cut);

/* How long ago the lease was asked for. Who rests between the two reads, as one of 500 scripts that begin at
   once does, would take one that was renewed meanwhile for lapsed: he reads again. */
uint64_t lease_age(const struct cell *c);

/* Read after the tree was joined: who latches first and kills then misses nobody. 0: it may begin. */
int refusal(const struct seat *s);

/* Sets the folder for the trees; or says why there is none. */
const char *find_trees(void);

/* Where systemd's cgroups are mounted. */
const char *cgroup_hierarchy(void);

const char *guards_cgroup(const char *file);

/* So that it can be removed. */
void leave_cgroup(void);

#endif
