#define _GNU_SOURCE
#include "permits.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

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
