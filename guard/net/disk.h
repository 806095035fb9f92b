/*
 * Decides which mounts go with a leftover.
 */
#ifndef KOI_NET_DISK_H
#define KOI_NET_DISK_H

#include "mounts.h"

enum { MAX_STACKED = 64 };

struct disk {
  int mount;    /* the id of the leftover's mount; -1 if the leftover is a block device */
  dev_t block;  /* the block device that holds the file system; 0: none */
  dev_t device; /* as the mount table names the file system */
  char root[4096], source[4096];
  /* False if the leftover is a bind mount of something that is mounted anyway. Then only that mount and
     those below it go, and no process is killed. */
  bool owned;
  bool shared; /* another koi node on this kernel has mounted it, so only the own namespace is examined */
  dev_t stacked[MAX_STACKED]; /* overlays and loop devices that are stored on it */
  size_t stacked_count;
};

/* Both read all tables. The first is for a mount of the own table. */
void disk_of_mount(struct disk *disk, struct tables *tables, int id);
void disk_of_block_device(struct disk *disk, struct tables *tables, dev_t block);

/* Reads the tables anew, marks what is left, and returns how many mounts that is. */
size_t select_mounts(struct disk *disk, struct tables *tables);

/* Whether a file with this device number is stored on the disk. */
bool is_on_disk(const struct disk *disk, dev_t device);

#endif
