#define _GNU_SOURCE
#include "accounts.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "../common/base.h"

enum { FORMAT = 1 };

/* The C library leaves out the groups of a source that has timed out, and reports no error. */
static const uint64_t TRUSTED_WITHIN = 3 * SECOND;

/* How long the first script after a change of a local user or group waits for a new answer. */
static const struct itimerval PATIENCE = {.it_value = {.tv_sec = 3}};

static struct account kept, fresh;

static uint64_t local_files(void) {
  static const char *const paths[] = {"/etc/passwd", "/etc/group"};
  uint64_t stamp = 0;
  for (int i = 0; i < 2; i++) {
    struct stat s = {0};
    stat(paths[i], &s);
    uint64_t changed = (uint64_t) s.st_ctim.tv_sec * SECOND + (uint64_t) s.st_ctim.tv_nsec;
    stamp = (stamp * 31 + s.st_ino) * 31 + changed;
  }
  return stamp;
}

static size_t size_of(const struct account *a) {
  return offsetof(struct account, groups) + (size_t) a->group_count * sizeof(gid_t);
}

static bool is_local(const char *name) {
  FILE *file = fopen("/etc/passwd", "re");
  const struct passwd *entry = NULL;
  while (file != NULL && (entry = fgetpwent(file)) != NULL && strcmp(entry->pw_name, name) != 0) {}
  if (file != NULL) fclose(file);
  return entry != NULL;
}

static bool look_up(const char *user, struct account *a) {
  a->files = local_files();
  const struct passwd *entry = getpwnam(user);
  size_t digits = strspn(user, "0123456789");
  if (entry == NULL && digits > 0 && digits <= 9 && user[digits] == 0) {
    entry = getpwuid((uid_t) strtoul(user, NULL, 10));
  }
  if (entry == NULL) return false;
  a->format = FORMAT;
  a->uid = entry->pw_uid;
  a->gid = entry->pw_gid;
  snprintf(a->name, sizeof a->name, "%s", entry->pw_name);
  snprintf(a->home, sizeof a->home, "%s", entry->pw_dir);
  a->is_local = is_local(a->name);
  a->group_count = a->uid == geteuid() ? 0 : NGROUPS_MAX; /* the caller keeps its own groups */
  if (a->group_count > 0 && getgrouplist(a->name, a->gid, a->groups, &a->group_count) < 0) {
    a->group_count = NGROUPS_MAX;
  }
  return true;
}

/* -1 unless nobody else can have written the copies. */
static int open_folder(const char *path) {
  if (path == NULL || geteuid() != 0) return -1;
  mkdir(path, 0700);
  int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  struct stat s;
  if (folder < 0 || (fstat(folder, &s) == 0 && s.st_uid == 0 && (s.st_mode & 022) == 0)) return folder;
  close(folder);
  return -1;
}

/* It creates an empty file if there is none, so that the next refresh knows of this user. */
static bool load(int folder, const char *user) {
  int file = openat(folder, user, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
  if (file < 0) return false;
  ssize_t n = read(file, &kept, sizeof kept);
  close(file);
  return n > 0 && kept.format == FORMAT && kept.group_count >= 0 && (size_t) n == size_of(&kept);
}

/* If the folder is full, the former copy stays. */
static void store(int folder, const char *user, const struct account *a) {
  char name[32];
  snprintf(name, sizeof name, ".%d", getpid());
  int file = openat(folder, name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  if (file < 0) return;
  bool whole = write(file, a, size_of(a)) == (ssize_t) size_of(a);
  close(file);
  if (!whole || renameat(folder, name, folder, user) != 0) unlinkat(folder, name, 0);
}

/* A source that is down can also fail at once, so a group that cannot be looked up stays in the copy. */
static void add_kept_groups(struct account *a, bool trusted) {
  for (int i = 0; i < kept.group_count && a->group_count < NGROUPS_MAX; i++) {
    int at = 0;
    while (at < a->group_count && a->groups[at] != kept.groups[i]) at++;
    if (at == a->group_count && (!trusted || getgrgid(kept.groups[i]) == NULL)) {
      a->groups[a->group_count++] = kept.groups[i];
    }
  }
}

/* Returns whether `a` holds the answer. A user who has left the directory keeps the copy, because a
   directory that is down looks the same. */
static bool renew(int folder, const char *user, bool known, struct account *a) {
  uint64_t begun = read_clock(CLOCK_MONOTONIC);
  bool found = look_up(user, a);
  bool trusted = read_clock(CLOCK_MONOTONIC) - begun < TRUSTED_WITHIN;
  if (!found && known && !kept.is_local) {
    kept.files = a->files;
    memcpy(a, &kept, size_of(&kept));
    found = true;
  } else if (found && known && a->uid == kept.uid && a->gid == kept.gid) {
    add_kept_groups(a, trusted);
  }
  if (found) store(folder, user, a);
  else unlinkat(folder, user, 0);
  return found;
}

/* Asks in a child that ends after a short time, and returns the copy if that has no answer. */
static const struct account *renewed_or_kept(int folder, const char *user) {
  struct account *a = mmap(NULL, sizeof *a, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  pid_t child = a == MAP_FAILED ? -1 : fork();
  if (child == 0) {
    sigset_t none;
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    signal(SIGALRM, SIG_DFL);
    setitimer(ITIMER_REAL, &PATIENCE, NULL);
    _exit(renew(folder, user, true, a) ? 0 : 1);
  }
  int status = 0;
  pid_t ended = -1;
  while (child > 0 && (ended = waitpid(child, &status, 0)) < 0 && errno == EINTR) {}
  if (ended > 0 && WIFEXITED(status)) return WEXITSTATUS(status) == 0 ? a : NULL;
  kept.files = local_files(); /* later scripts leave the answer to the next refresh */
  store(folder, user, &kept);
  return &kept;
}

/* A demotion has a deadline, and concerns a server that was started with the copy. */
static bool is_urgent(void) {
  const char *action = getenv("KOI_ACTION");
  return getenv("KOI_CUT_MS") != NULL || (action != NULL && strcmp(action, "demote") == 0);
}

const struct account *find_account(const char *user) {
  int folder = user[0] == '.' || strchr(user, '/') != NULL ? -1 : open_folder(getenv("KOI_USERS"));
  if (folder < 0) return look_up(user, &fresh) ? &fresh : NULL;
  const struct account *found = &kept;
  if (!load(folder, user)) found = renew(folder, user, false, &fresh) ? &fresh : NULL;
  else if (kept.files != local_files() && !is_urgent()) found = renewed_or_kept(folder, user);
  close(folder);
  return found;
}

int refresh_accounts(const char *path) {
  int folder = open_folder(path);
  DIR *users = folder < 0 ? NULL : fdopendir(folder);
  if (users == NULL) {
    if (folder >= 0) close(folder);
    fprintf(stderr, "%s is no folder that only root can write to\n", path);
    return 1;
  }
  for (const struct dirent *entry; (entry = readdir(users)) != NULL;) {
    if (entry->d_name[0] != '.') renew(folder, entry->d_name, load(folder, entry->d_name), &fresh);
  }
  closedir(users);
  return 0;
}
