/*
 * Finds the processes that keep a disk in use.
 */
#ifndef KOI_NET_USERS_H
#define KOI_NET_USERS_H

#include "disk.h"

struct users {
  bool kill;     /* in: kill them, except process 1 and koi's own */
  bool mappings; /* in: also look for files that are only mapped, which takes longer */
  bool detached; /* one of them uses a mount that was unmounted lazily, and so is in no table */
  char names[256];
};

/* Those with a file, a working directory or a root on a selected mount or on a detached mount of the disk. */
void find_users(const struct disk *disk, const struct tables *tables, struct users *users);

#endif
