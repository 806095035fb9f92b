#define _GNU_SOURCE
#include "users.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../common/trees.h"

enum use { UNUSED, MOUNTED, DETACHED };

/* For a file system that has failed, and answers no statx. */
static int mount_id_by_fdinfo(int folder, const char *link) {
  char path[48], text[512];
  int file = openat(folder, link, O_PATH | O_CLOEXEC);
  if (file < 0) return -1;
  snprintf(path, sizeof path, "/proc/self/fdinfo/%d", file);
  read_text(path, text, sizeof text);
  close(file);
  const char *line = strstr(text, "mnt_id:");
  return line == NULL ? -1 : (int) strtol(line + strlen("mnt_id:"), NULL, 10);
}

static enum use use_of_link(const struct disk *disk, const struct tables *all, int folder, const char *link) {
  struct statx s;
  bool answers = statx(folder, link, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_MNT_ID, &s) == 0;
  int id = answers ? (int) s.stx_mnt_id : mount_id_by_fdinfo(folder, link);
  EACH_TABLE(table, all) {
    const struct mount *mount = mount_by_id(table, id);
    if (mount != NULL) return mount->selected ? MOUNTED : UNUSED;
  }
  bool on_disk = answers && disk->owned && is_on_disk(disk, makedev(s.stx_dev_major, s.stx_dev_minor));
  return on_disk ? DETACHED : UNUSED;
}

static enum use use_of_folder(const struct disk *disk, const struct tables *all, pid_t pid,
    const char *name) {
  char path[48];
  snprintf(path, sizeof path, "/proc/%d/%s", pid, name);
  DIR *folder = opendir(path);
  if (folder == NULL) return UNUSED;
  enum use worst = UNUSED;
  for (const struct dirent *entry; worst != DETACHED && (entry = readdir(folder)) != NULL;) {
    enum use use = entry->d_name[0] == '.' ? UNUSED : use_of_link(disk, all, dirfd(folder), entry->d_name);
    if (use > worst) worst = use;
  }
  closedir(folder);
  return worst;
}

static enum use use_of_process(const struct disk *disk, const struct tables *tables, pid_t pid,
    bool mappings) {
  static const char *const links[] = {"cwd", "root", "exe"};
  enum use worst = use_of_folder(disk, tables, pid, "fd");
  EACH_TABLE(table, tables) {
    if (worst == UNUSED && table->pins_disk && namespace_of(pid) == table->inode) worst = MOUNTED;
  }
  for (size_t i = 0; i < sizeof links / sizeof *links; i++) {
    char path[48];
    snprintf(path, sizeof path, "%d/%s", pid, links[i]);
    enum use use = use_of_link(disk, tables, proc_folder, path);
    if (use > worst) worst = use;
  }
  return worst == UNUSED && mappings ? use_of_folder(disk, tables, pid, "map_files") : worst;
}

/* The daemon is the parent of the guard that KOI_GUARD names. */
static bool must_live(pid_t pid) {
  if (pid == 1 || is_koi(pid)) return true;
  struct process guard;
  const char *own = getenv("KOI_GUARD");
  pid_t guard_pid = own != NULL && strncmp(own, "/proc/", 6) == 0 ? (pid_t) strtol(own + 6, NULL, 10) : 0;
  return guard_pid > 0 && read_process(guard_pid, &guard) == 1 && guard.parent == pid;
}

void find_users(const struct disk *disk, const struct tables *tables, struct users *users) {
  users->detached = false;
  users->names[0] = 0;
  rewind_proc();
  for (pid_t pid; (pid = next_pid()) != 0;) {
    if (pid == getpid() || pid == getppid()) continue; /* the caller waits for the result */
    if (disk->shared && namespace_of(pid) != tables->items[0].inode) continue;
    struct process p;
    int handle = users->kill ? handle_of(pid) : -1; /* first, so that a reused pid is not killed */
    enum use use = use_of_process(disk, tables, pid, users->mappings);
    if (use != UNUSED && read_process(pid, &p) == 1) {
      size_t length = strlen(users->names);
      snprintf(users->names + length, sizeof users->names - length, "%s %s (pid %d)", length == 0 ? "" : ",",
          p.name, pid);
      users->detached |= use == DETACHED;
      if (handle >= 0 && !must_live(pid)) kill_through(handle);
    }
    if (handle >= 0) close(handle);
  }
}
