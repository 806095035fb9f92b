#define _GNU_SOURCE
#include "unmount.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "users.h"

/* A busy mount is tried again for a short time, because its last user may just be dying. */
enum { PATIENCE_MILLIS = 100, PAUSE_MILLIS = 5, MIN_TRIES = 4 };

static struct tables tables;
static struct disk disk;
static char obstacle[4400];
static int lock_file;

static bool ask(const char *path, struct statx *s) {
  return statx(AT_FDCWD, path, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, STATX_TYPE | STATX_MNT_ID, s) == 0;
}

/* The id of the topmost mount at the path, or -1. A file system that has failed (EIO, ESTALE, ENOTCONN) does
   not answer statx, but can be unmounted. */
static int mount_at(const char *path) {
  struct statx s;
  if (ask(path, &s)) {
    if ((s.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0) errno = ENOSYS, die("tell a mount point");
    return (s.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0 ? -1 : (int) s.stx_mnt_id;
  }
  if (errno == ENOENT || errno == ENOTDIR) return -1;
  read_table(tables.items);
  EACH_MOUNT(mount, tables.items) {
    bool same = is_within(path, mount->point) && is_within(mount->point, path);
    if (same && is_reachable(tables.items, mount)) return mount->id;
  }
  return -1;
}

static void note_obstacle(const struct table *table, const struct mount *mount, const char *why) {
  char where[64] = "";
  if (table != tables.items) snprintf(where, sizeof where, " in the mount namespace of pid %d", table->pid);
  if (mount->id == disk.mount) snprintf(obstacle, sizeof obstacle, "%s", why);
  else snprintf(obstacle, sizeof obstacle, "%.4096s%s: %s", mount->point, where, why);
}

static bool has_children(const struct table *table, const struct mount *mount) {
  EACH_MOUNT(other, table) if (other != mount && other->parent == mount->id) return true;
  return false;
}

/* An unmount also happens in the peers of its parent. After `mount --rbind /dev DISK/dev`, unmounting
   DISK/dev/pts would take /dev/pts with it. So a parent that is not of the disk leaves its peers first. */
static bool isolate_parent(const struct table *table, const struct mount *child) {
  const struct mount *parent = mount_by_id(table, child->parent);
  if (parent == NULL || !parent->selected || parent->of_disk) return true;
  if (!is_reachable(table, parent)) return true; /* the child covers it, and cannot be told apart by a path */
  return mount(NULL, parent->point, NULL, MS_PRIVATE, NULL) == 0;
}

static bool goes_with_own_mount(const struct table *table, const struct mount *mount) {
  const struct mount *own = mount_by_id(tables.items, disk.mount);
  return own != NULL && own->selected && !has_children(table, mount)
      && is_propagated_from(&tables, table, mount, own);
}

/* Never lazily: a mount that only its users still see is still written to. */
static bool unmount(struct table *table, const struct mount *mount) {
  if (!is_reachable(table, mount)) return note_obstacle(table, mount, "another mount hides it"), false;
  /* On the root of a namespace, umount(2) would make the file system read-only and report success. */
  if (strcmp(mount->point, "/") == 0) return note_obstacle(table, mount, "it is the root folder"), false;
  struct statx s;
  bool entered = enter_table(table);
  /* An unmount in another namespace may have propagated here since the table was read. */
  if (entered && ask(mount->point, &s) && (int) s.stx_mnt_id != mount->id) {
    return note_obstacle(table, mount, "its path leads to another mount"), false;
  }
  if (entered && isolate_parent(table, mount) && umount2(mount->point, UMOUNT_NOFOLLOW) == 0) return true;
  int error = errno;
  /* The kernel locks the mounts that a user namespace inherits, and refuses to unmount them there. */
  bool locked = entered && error == EINVAL && table != tables.items && ask(mount->point, &s)
      && (int) s.stx_mnt_id == mount->id;
  if (locked && goes_with_own_mount(table, mount)) return false;
  table->pins_disk |= locked && mount->of_disk;
  return note_obstacle(table, mount, locked ? "it is locked in a user namespace" : strerror(error)), false;
}

/* Unmounts what has nothing below it, except the leftover's own mount. Returns whether it unmounted any. */
static bool unmount_others(void) {
  bool progress = false;
  EACH_TABLE(table, &tables) {
    EACH_MOUNT(mount, table) {
      bool own = table == tables.items && mount->id == disk.mount;
      if (mount->selected && !own && !has_children(table, mount)) progress |= unmount(table, mount);
    }
  }
  must(enter_table(tables.items) ? 0 : -1, "return to its mount namespace");
  return progress;
}

/* The kernel refuses an exclusive open while any mount of the device exists, be it in no table. */
static bool is_block_device_held(void) {
  char path[64], text[512], node[300];
  struct stat s;
  if (disk.block == 0 || disk.shared) return false;
  snprintf(path, sizeof path, "/sys/dev/block/%u:%u/uevent", major(disk.block), minor(disk.block));
  read_text(path, text, sizeof text);
  const char *name = strstr(text, "DEVNAME=");
  if (name != NULL) snprintf(node, sizeof node, "/dev/%.*s", (int) strcspn(name + 8, "\n"), name + 8);
  const char *device = stat(disk.source, &s) == 0 && s.st_rdev == disk.block ? disk.source : node;
  if (device == node && (name == NULL || stat(node, &s) != 0 || s.st_rdev != disk.block)) return false;
  int file = open(device, O_RDONLY | O_EXCL | O_NONBLOCK | O_CLOEXEC);
  if (file >= 0) close(file);
  return file < 0 && errno == EBUSY;
}

/* A copy that is hidden or locked can go only by propagation. The kernel refuses that while it is in use. */
static bool are_only_copies_left(const struct mount *own) {
  EACH_TABLE(table, &tables) {
    EACH_MOUNT(mount, table) {
      if (mount->selected && mount != own && !goes_with_own_mount(table, mount)) return false;
    }
  }
  return own != NULL;
}

enum outcome { GONE, PROGRESS, BLOCKED };

/* The leftover's own mount goes last: while it exists, a later attempt can tell which disk is meant. */
static enum outcome remove_step(void) {
  size_t left = select_mounts(&disk, &tables);
  const struct mount *own = mount_by_id(tables.items, disk.mount);
  if (own != NULL && !own->selected) own = NULL;
  EACH_TABLE(table, &tables) table->pins_disk = false;
  if (left > (own != NULL)) {
    if (unmount_others()) return PROGRESS;
    if (!are_only_copies_left(own)) return BLOCKED;
  }
  if (own != NULL && disk.owned) {
    struct users users = {0};
    find_users(&disk, &tables, &users);
    if (users.detached) return strcpy(obstacle, "it is still mounted after a lazy unmount"), BLOCKED;
  }
  if (own != NULL) return unmount(tables.items, own) ? PROGRESS : BLOCKED;
  if (!is_block_device_held()) return GONE;
  strcpy(obstacle, "the kernel still holds its device, as after a lazy unmount");
  return BLOCKED;
}

static bool remove_disk(const char *path, bool cut) {
  struct users users = {.kill = cut && disk.owned};
  uint64_t end = 0;
  int tries = 0;
  for (enum outcome outcome; (outcome = remove_step()) != GONE;) {
    if (outcome == PROGRESS) {
      tries = 0;
      continue;
    }
    if (tries++ == 0) end = read_clock(CLOCK_MONOTONIC) + PATIENCE_MILLIS * MILLI;
    bool last = tries >= MIN_TRIES && read_clock(CLOCK_MONOTONIC) >= end;
    if (users.kill || last) find_users(&disk, &tables, &users);
    if ((users.kill || last) && users.names[0] == 0 && !users.mappings) {
      users.mappings = true;
      find_users(&disk, &tables, &users);
    }
    if (last) {
      fprintf(stderr, "cannot remove %s: %s%s%s\n", path, obstacle, users.names[0] == 0 ? "" : "; in use by",
          users.names);
      return false;
    }
    close_other_tables(&tables);
    poll(NULL, 0, PAUSE_MILLIS);
    open_other_tables(&tables);
  }
  return true;
}

/* A disk may hold writes that would block the unmount for ever, as DRBD does without its peer. Its service
   can register a program that lets them end, once the cut has left nobody to acknowledge them. */
static void run_cut_hook(unsigned device_major, unsigned device_minor) {
  char hook[64];
  pid_t pid;
  snprintf(hook, sizeof hook, "/run/koi-disks/%u:%u.cut", device_major, device_minor);
  if (access(hook, F_OK) != 0) return;
  /* /run may be mounted noexec. */
  int error = posix_spawn(&pid, "/bin/sh", NULL, NULL, (char *[]){"sh", hook, NULL}, environ);
  if (error == 0) waitpid(pid, NULL, 0);
  else fprintf(stderr, "cannot run %s: %s\n", hook, strerror(error));
}

/* A mount leaves the table before its data is written, and no signal ends an unmount until then. So each
   removal locks one byte for its path until its process has ended, and the next one waits for that. */
static void await_earlier_removal(const char *path) {
  uint64_t hash = 0;
  for (const char *c = path; *c != 0; c++) hash = (hash * 257 + (unsigned char) *c) % INT32_MAX;
  mkdir("/run/koi-disks", 0755);
  lock_file = open("/run/koi-disks/unmount.lock", O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
  if (lock_file < 0) return; /* without root, or with a read-only /run, the mount must still go */
  struct flock byte = {.l_type = F_WRLCK, .l_whence = SEEK_SET, .l_start = (off_t) hash, .l_len = 1};
  must(fcntl(lock_file, F_OFD_SETLKW, &byte), "wait for an earlier unmount");
}

bool remove_mounts(const char *path, bool cut) {
  struct statx s;
  bool is_device = ask(path, &s) && S_ISBLK(s.stx_mode);
  if (is_device && cut) run_cut_hook(s.stx_rdev_major, s.stx_rdev_minor);
  await_earlier_removal(path);
  open_own_table(&tables);
  if (is_device) {
    open_other_tables(&tables);
    disk_of_block_device(&disk, &tables, makedev(s.stx_rdev_major, s.stx_rdev_minor));
    snprintf(disk.source, sizeof disk.source, "%s", path);
    return remove_disk(path, cut);
  }
  for (int id, previous = -1; (id = mount_at(path)) >= 0; previous = id) { /* there may be another below it */
    if (previous < 0) open_other_tables(&tables);
    disk_of_mount(&disk, &tables, id);
    const struct mount *mount = mount_by_id(tables.items, id);
    if (id == previous || (mount != NULL && strcmp(mount->point, "/") == 0)) {
      fprintf(stderr, "cannot remove %s: it is the root folder, or a mount of another namespace\n", path);
      return false;
    }
    if (!remove_disk(path, cut)) return false;
  }
  return true;
}
