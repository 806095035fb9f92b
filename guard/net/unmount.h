/*
 * Unmounts a leftover together with every mount that touches its disk.
 */
#ifndef KOI_NET_UNMOUNT_H
#define KOI_NET_UNMOUNT_H

#include <stdbool.h>

/* `path` is a mount point or a block device. With `cut`, the processes that use the disk are killed.
   Returns false, after it has said why, while anything on this machine could still write to it. */
bool remove_mounts(const char *path, bool cut);

#endif
