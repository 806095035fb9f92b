#define _GNU_SOURCE
#include "remove.h"

#include <errno.h>
#include <fcntl.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

#include "../common/base.h"
#include "address.h"
#include "vip.h"

enum { UNMOUNT_TRIES = 20 }; /* 5 ms apart: its last user may just be dying */

/* Whether the mount table has this path, or cannot be read. It asks no file system. */
static bool is_listed(const char *path) {
  FILE *table = setmntent("/proc/self/mounts", "re");
  if (table == NULL) return true;
  size_t length = strlen(path);
  while (length > 1 && path[length - 1] == '/') length--;
  bool listed = false;
  for (const struct mntent *entry; !listed && (entry = getmntent(table)) != NULL;) {
    listed = strlen(entry->mnt_dir) == length && memcmp(entry->mnt_dir, path, length) == 0;
  }
  endmntent(table);
  return listed;
}

/* Never lazily: a mount that only its users still see is still written to. */
static bool unmount(const char *path) {
  for (int i = 0; i < UNMOUNT_TRIES; i++) {
    struct statx s;
    /* A file system that has failed (EIO, ESTALE, ENOTCONN) does not answer, but can be unmounted. */
    bool answers = statx(AT_FDCWD, path, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, &s) == 0;
    if (!answers && (errno == ENOENT || errno == ENOTDIR)) return true;
    if (answers && (s.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0) return errno = ENOSYS, false;
    if (answers && (s.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0) return true;
    if (umount2(path, 0) == 0) i = 0; /* there may be another below it */
    else if (errno == EINVAL && !answers) return !is_listed(path) || (errno = EINVAL, false); /* no mount? */
    else if (errno != EBUSY) return false;
    else nanosleep(&(struct timespec){0, 5 * MILLI}, NULL);
  }
  return errno = EBUSY, false;
}

/* systemctl waits until it has stopped; 5: there is no such unit, so it does not run either. */
static int stop_unit(const char *unit) {
  pid_t pid = fork();
  if (pid == 0) {
    execlp("systemctl", "systemctl", "stop", "--", unit, (char *) NULL);
    fprintf(stderr, "cannot run systemctl: %s\n", strerror(errno));
    _exit(127);
  }
  int status = -1;
  if (pid < 0 || waitpid(pid, &status, 0) != pid || !WIFEXITED(status)) return 1;
  return WEXITSTATUS(status) == 5 ? 0 : WEXITSTATUS(status);
}

int remove_leftover(const char *what) {
  struct ip ip;
  int prefix;
  if (strncmp(what, "vip:", 4) == 0 && parse_virtual_ip(what + 4, &ip, &prefix) == NULL) {
    return run_vip("demote", what + 4, NULL);
  }
  if (what[0] != '/' && !parse_ip(what, &ip)) return stop_unit(what);
  if (what[0] == '/' ? unmount(what) : remove_address(&ip, false)) return 0;
  fprintf(stderr, "cannot remove %s: %s\n", what, strerror(errno));
  return 1;
}
