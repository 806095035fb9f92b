#define _GNU_SOURCE
#include "disk.h"

#include <linux/major.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

/* btrfs and FUSE show a number of their own, so the source tells the device. */
static dev_t block_device_of(const struct mount *mount) {
  struct stat s;
  if (major(mount->device) != 0) return mount->device;
  bool named = strncmp(mount->source, "/dev/", 5) == 0 && stat(mount->source, &s) == 0 && S_ISBLK(s.st_mode);
  return named ? s.st_rdev : 0;
}

/* Two exports of one NFS server can share a device number, and differ only in their source. */
static bool is_other_export(const char *source, const char *of) {
  return strstr(of, ":/") != NULL && !is_within(source, of);
}

static bool shows_disk(const struct disk *disk, const struct mount *mount) {
  return mount->device == disk->device && is_within(mount->root, disk->root)
      && !is_other_export(mount->source, disk->source);
}

static bool is_stacked(const struct disk *disk, dev_t device) {
  for (size_t i = 0; i < disk->stacked_count; i++) {
    if (disk->stacked[i] == device) return true;
  }
  return false;
}

bool is_on_disk(const struct disk *disk, dev_t device) {
  return device == disk->device || is_stacked(disk, device);
}

static bool is_root_device(const struct table *own, dev_t device) {
  EACH_MOUNT(mount, own) if (mount->device == device && strcmp(mount->point, "/") == 0) return true;
  return false;
}

/* Such a disk is the machine's own, which a device name of the group may lead to after a reboot. */
static bool is_mounted_at_boot(const struct table *own, dev_t device) {
  FILE *fstab = setmntent("/etc/fstab", "re");
  if (fstab == NULL) return false;
  bool found = false;
  for (const struct mntent *line; (line = getmntent(fstab)) != NULL;) {
    if (hasmntopt(line, "noauto") || hasmntopt(line, "bind") || hasmntopt(line, "rbind")) continue;
    EACH_MOUNT(mount, own) {
      found |= mount->device == device && is_within(mount->point, line->mnt_dir)
          && is_within(line->mnt_dir, mount->point);
    }
  }
  endmntent(fstab);
  return found;
}

static void read_tables(struct tables *tables) {
  EACH_TABLE(table, tables) read_table(table);
  must(enter_table(tables->items) ? 0 : -1, "return to its mount namespace");
}

static void look_for_other_nodes(struct disk *disk, const struct tables *tables) {
  EACH_TABLE(table, tables) {
    EACH_MOUNT(mount, table) disk->shared |= table->has_koi && shows_disk(disk, mount);
  }
}

/* A table lists mounts in the order in which they were made, so the origin of a bind mount precedes it. */
static bool has_origin(const struct tables *tables, const struct mount *bound) {
  EACH_TABLE(table, tables) {
    EACH_MOUNT(mount, table) {
      bool covers = mount->device == bound->device && is_within(bound->root, mount->root)
          && !is_other_export(bound->source, mount->source);
      bool earlier = table == tables->items && mount < bound;
      if (covers && (earlier || strcmp(mount->root, bound->root) != 0)) return true;
    }
  }
  return false;
}

void disk_of_mount(struct disk *disk, struct tables *tables, int id) {
  read_tables(tables);
  *disk = (struct disk){.mount = id};
  const struct mount *mount = mount_by_id(tables->items, id);
  if (mount == NULL) return;
  disk->device = mount->device;
  snprintf(disk->root, sizeof disk->root, "%s", mount->root);
  snprintf(disk->source, sizeof disk->source, "%s", mount->source);
  disk->owned = !is_root_device(tables->items, mount->device) && !has_origin(tables, mount);
  if (disk->owned && strcmp(mount->root, "/") == 0) disk->block = block_device_of(mount);
  look_for_other_nodes(disk, tables);
}

void disk_of_block_device(struct disk *disk, struct tables *tables, dev_t block) {
  read_tables(tables);
  *disk = (struct disk){.mount = -1, .device = block, .root = "/"};
  EACH_TABLE(table, tables) {
    EACH_MOUNT(mount, table) if (block_device_of(mount) == block) disk->device = mount->device;
  }
  disk->owned = !is_root_device(tables->items, disk->device)
      && !is_mounted_at_boot(tables->items, disk->device);
  disk->block = disk->owned ? block : 0;
  look_for_other_nodes(disk, tables);
}

/* By the table alone, because a file system that has failed may not answer. */
static bool is_path_on_disk(const struct table *table, const char *path) {
  const struct mount *best = NULL;
  EACH_MOUNT(mount, table) {
    bool closer = best == NULL || strlen(mount->point) > strlen(best->point)
        || (strlen(mount->point) == strlen(best->point) && !best->of_disk);
    if (path[0] == '/' && is_within(path, mount->point) && closer) best = mount;
  }
  return best != NULL && best->of_disk;
}

static bool has_layer_on_disk(const struct table *table, const struct mount *overlay) {
  for (const char *next = overlay->options; *next != 0; next += *next != 0) {
    char path[4096];
    size_t length = strcspn(next, ",:=");
    snprintf(path, sizeof path, "%.*s", (int) length, next);
    if (is_path_on_disk(table, path)) return true;
    next += length;
  }
  return false;
}

static bool has_image_on_disk(const struct table *table, const struct mount *mount) {
  char file[96], image[4096];
  if (major(mount->device) != LOOP_MAJOR) return false;
  snprintf(file, sizeof file, "/sys/dev/block/%d:%u/loop/backing_file", LOOP_MAJOR, minor(mount->device));
  read_text(file, image, sizeof image);
  image[strcspn(image, "\n")] = 0;
  return is_path_on_disk(table, image);
}

/* The paths of layers and images mean something only where they were mounted. That is the own namespace, or
   one whose mount is in no other table. */
static bool is_stored_on_disk(const struct tables *tables, const struct table *table,
    const struct mount *mount) {
  if (is_root_device(tables->items, mount->device)) return false;
  bool overlay = strcmp(mount->type, "overlay") == 0;
  if (table == tables->items && overlay) return has_layer_on_disk(table, mount);
  if (table == tables->items) return has_image_on_disk(table, mount);
  EACH_MOUNT(own, tables->items) if (own->device == mount->device) return false;
  return overlay && strcmp(mount->point, "/") != 0 && has_layer_on_disk(table, mount);
}

/* Returns whether it has marked a further mount. */
static bool mark(struct disk *disk, const struct tables *tables, struct table *table) {
  bool changed = false;
  EACH_MOUNT(mount, table) {
    if (disk->owned && !mount->of_disk) {
      bool known = shows_disk(disk, mount) || is_stacked(disk, mount->device);
      if (!known && disk->stacked_count < MAX_STACKED && is_stored_on_disk(tables, table, mount)) {
        disk->stacked[disk->stacked_count++] = mount->device;
        known = true;
      }
      changed |= mount->of_disk = known;
    }
    const struct mount *parent = mount_by_id(table, mount->parent);
    bool named = table == tables->items && mount->id == disk->mount && mount->device == disk->device;
    if (!mount->selected && (named || mount->of_disk || (parent != NULL && parent->selected))) {
      changed = mount->selected = true;
    }
  }
  return changed;
}

size_t select_mounts(struct disk *disk, struct tables *tables) {
  read_tables(tables);
  for (bool changed = true; changed;) {
    changed = false;
    EACH_TABLE(table, tables) {
      if (table == tables->items || (disk->owned && !disk->shared)) changed |= mark(disk, tables, table);
    }
  }
  size_t count = 0;
  EACH_TABLE(table, tables) EACH_MOUNT(mount, table) count += mount->selected;
  return count;
}
