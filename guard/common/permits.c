#define _GNU_SOURCE
#include "permits.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <linux/limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base.h"

#define PERMITS "/run/koi-units"

static bool make_folder(const char *path) { return mkdir(path, 0755) == 0 || errno == EEXIST; }

void permit_unit(const char *unit, const char *group) {
  char folder[256], path[PATH_MAX];
  if (geteuid() != 0 || access("/run/systemd/system", F_OK) != 0) return; /* koi has blocked nothing */
  snprintf(folder, sizeof folder, PERMITS "/%s%s", group ? "master-of-" : "any-node", group ? group : "");
  snprintf(path, sizeof path, "%s/%s", folder, unit);
  int file = -1;
  if (make_folder(PERMITS) && make_folder(folder)) file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0644);
  if (file < 0) fprintf(stderr, "cannot create %s: %s\n", path, strerror(errno));
  else close(file);
}

void revoke_unit(const char *unit) {
  DIR *permits = geteuid() == 0 ? opendir(PERMITS) : NULL;
  if (permits == NULL) return;
  for (const struct dirent *entry; (entry = readdir(permits)) != NULL;) {
    char path[PATH_MAX];
    if (entry->d_type == DT_LNK || entry->d_name[0] == '.') continue; /* the links are those of maintenance */
    snprintf(path, sizeof path, PERMITS "/%s/%s", entry->d_name, unit);
    if (unlink(path) != 0 && errno != ENOENT) {
      fprintf(stderr, "cannot remove %s: %s\n", path, strerror(errno));
    }
  }
  closedir(permits);
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *place) {
  (void) status, (void) kind, (void) place;
  return remove(path);
}

/* The rename revokes all of them in one step. */
void revoke_group_of(const char *unit) {
  DIR *permits = opendir(PERMITS);
  if (permits == NULL) return;
  for (const struct dirent *entry; (entry = readdir(permits)) != NULL;) {
    char path[PATH_MAX], revoked[] = PERMITS "/.revoked-XXXXXX";
    snprintf(path, sizeof path, "%s/%s", entry->d_name, unit);
    if (strncmp(path, "master-of-", 10) != 0 || faccessat(dirfd(permits), path, F_OK, 0) != 0) continue;
    if (mkdtemp(revoked) == NULL) die("make a folder in " PERMITS);
    if (renameat(dirfd(permits), entry->d_name, AT_FDCWD, revoked) != 0 && errno != ENOENT) {
      die("revoke the permits of a group's units");
    }
    nftw(revoked, remove_entry, 2, FTW_DEPTH | FTW_PHYS);
  }
  closedir(permits);
  revoke_unit(unit);
}
