#define _GNU_SOURCE
#include "leased.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <linux/magic.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/fsuid.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "../common/suspension_word.h"
#include "../common/trees.h"

enum { EXEC_REFUSED = 1, EXEC_NOT_MASTER = 75, EXEC_CANNOT_RUN = 126, EXEC_NOT_FOUND = 127 };
enum { EXEC_ANSWER_SECONDS = 30 };

static int refuse_exec(int code, const char *what, const char *why) {
  fprintf(stderr, "koi exec: %s: %s\n", what, why);
  return code;
}

static struct cell *find_cell(const char *group) {
  for (struct cell *c = board->cells + 1; c < board->cells + CELLS; c++) {
    if (strncmp(c->group, group, sizeof c->group) == 0) return c;
  }
  return NULL;
}

/* Reads one line into `answer`. False: there was none. */
static bool ask_daemon(int link, const char *question, char *answer, size_t size) {
  struct sockaddr_un to = {.sun_family = AF_UNIX};
  struct timeval patience = {.tv_sec = EXEC_ANSWER_SECONDS};
  int length = snprintf(to.sun_path, sizeof to.sun_path, "%s/koi.sock", run_dir);
  bool asked = length < (int) sizeof to.sun_path
      && setsockopt(link, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience) == 0
      && setsockopt(link, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience) == 0
      && connect(link, (struct sockaddr *) &to, sizeof to) == 0
      && send(link, question, strlen(question), MSG_NOSIGNAL) == (ssize_t) strlen(question);
  for (size_t filled = 0; asked && filled < size - 1;) {
    ssize_t count = read(link, answer + filled, size - 1 - filled);
    if (count <= 0) break;
    filled += (size_t) count;
    answer[filled] = 0;
    if (answer[filled - 1] == '\n') return true;
  }
  return false;
}

/* Whether the daemon still answers with this epoch (LeaseView.java). */
static bool is_still_promoted(const struct seat *s) {
  static char question[256], answer[BUFFER], wanted[64];
  snprintf(question, sizeof question, "{\"version\":1,\"command\":\"local\",\"group\":\"%.127s\"}\n",
      s->cell->group);
  snprintf(wanted, sizeof wanted, "\"promotedEpoch\":%llu,", (unsigned long long) s->n);
  int link = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (link < 0) return false;
  bool answered = ask_daemon(link, question, answer, sizeof answer);
  close(link);
  return answered && strstr(answer, wanted) != NULL;
}

/* As the daemon's user: if that is not root, it could not kill what is in a cgroup that root made. */
static void make_tree_as(const struct stat *owner, const struct seat *s) {
  setfsgid(owner->st_gid);
  setfsuid(owner->st_uid);
  make_tree(s);
  setfsuid(geteuid());
  setfsgid(getegid());
}

/* The path comes from the daemon's user, so nothing is written unless it names a cgroup. */
static bool enter_cgroup(const char *path) {
  int folder = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return false;
  struct statfs kind;
  errno = EINVAL;
  bool is_cgroup = fstatfs(folder, &kind) == 0 && kind.f_type == CGROUP2_SUPER_MAGIC;
  int file = is_cgroup ? openat(folder, "cgroup.procs", O_WRONLY | O_CLOEXEC) : -1;
  bool entered = file >= 0 && write(file, "0", 1) == 1;
  int error = errno;
  if (file >= 0) close(file);
  close(folder);
  errno = error;
  return entered;
}

static bool join_tree(const struct seat *s) {
  /* In a container the same path may be another hierarchy, where a new tree would be nobody's. */
  struct stat guards, cells;
  if (stat(guards_cgroup(""), &guards) != 0) return false;
  char path[PATH_MAX + 8];
  snprintf(path, sizeof path, "%s/cells", run_dir);
  if (stat(path, &cells) != 0) return false;
  for (int tries = 0; tries < 10; tries++) { /* an empty tree may be removed meanwhile */
    make_tree_as(&cells, s);
    if (enter_cgroup(tree_path(s->cell, tree_name(s), ""))) return true;
  }
  return false;
}

int exec_under_lease(const char *folder, const char *group, const char *epoch, char **command) {
  static const char users[] = "run it as root, and change the user with 'runuser -u USER --' in the command";
  snprintf(run_dir, sizeof run_dir, "%s", folder);
  const char *trouble = map_board();
  if (trouble != NULL) {
    int error = errno;
    fprintf(stderr, "koi exec: cannot %s in %s: %s\n", trouble, folder, strerror(error));
    return error == EACCES ? refuse_exec(EXEC_REFUSED, "next", users) : EXEC_REFUSED;
  }
  if (board->mode != 1) {
    return refuse_exec(EXEC_REFUSED, "the command was not started",
        "without cgroup v2 the guards could not find all its processes; 'koi status -o wide' says why");
  }
  struct cell *cell = find_cell(group);
  struct seat seat = {cell, PROMOTED, strtoull(epoch, NULL, 10)};
  if (cell == NULL) return refuse_exec(EXEC_NOT_MASTER, group, "the guards do not hold this group");
  if (!join_tree(&seat)) {
    fprintf(stderr, "koi exec: cannot join the cgroup of %s in %.1023s: %s\n", group, board->trees,
        strerror(errno));
    return geteuid() == 0 ? EXEC_REFUSED : refuse_exec(EXEC_REFUSED, "next", users);
  }
  atomic_thread_fence(memory_order_seq_cst);
  bool promoted = is_still_promoted(&seat);
  /* SAFETY S3: before the state is read, so that every later suspension waits for this command. */
  if (promoted) atomic_fetch_and(&cell->suspension, ~(uint64_t) SUSPENSION_NO_COMMANDS);
  if (!promoted || refusal(&seat) != 0) {
    return refuse_exec(EXEC_NOT_MASTER, group, "no longer promoted under a guarded lease on this node");
  }
  execvp(command[0], command);
  return refuse_exec(errno == ENOENT ? EXEC_NOT_FOUND : EXEC_CANNOT_RUN, command[0], strerror(errno));
}
