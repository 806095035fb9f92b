#define _GNU_SOURCE
#include "timers.h"

#include <fcntl.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../common/base.h"

/* -1 unless no other user can replace what is in it. */
static int open_parent(const char *path) {
  mkdir(path, 0711);
  int folder = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  if (folder < 0) return -1;
  struct stat s;
  bool is_own = fstat(folder, &s) == 0 && s.st_uid == geteuid() && (s.st_mode & 022) == 0;
  /* The umask may have closed it to the services' users. */
  if (is_own && ((s.st_mode & 011) == 011 || fchmod(folder, 0711) == 0)) return folder;
  close(folder);
  return -1;
}

void provide_timer_folder(uid_t uid, gid_t gid) {
  const char *parent = getenv("KOI_TIMER_FOLDERS");
  const char *group = getenv("KOI_GROUP"), *service = getenv("KOI_SERVICE");
  if (parent == NULL || group == NULL || service == NULL) return;
  char path[PATH_MAX];
  int length = snprintf(path, sizeof path, "%s/%u:%s:%s", parent, (unsigned) uid, group, service);
  const char *name = length < (int) sizeof path ? path + strlen(parent) + 1 : "/";
  int folder = strchr(name, '/') == NULL ? open_parent(parent) : -1;
  if (folder < 0) return;
  mkdirat(folder, name, 0700);
  struct stat s;
  if (fstatat(folder, name, &s, AT_SYMLINK_NOFOLLOW) == 0 &&
      (s.st_uid == uid || fchownat(folder, name, uid, gid, AT_SYMLINK_NOFOLLOW) == 0)) {
    must(setenv("KOI_TIMERS", path, 1), "set KOI_TIMERS");
  }
  close(folder);
}
