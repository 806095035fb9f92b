/*
 * The mount tables of this machine's mount namespaces.
 */
#ifndef KOI_NET_MOUNTS_H
#define KOI_NET_MOUNTS_H

#include "../common/base.h"

struct mount {
  int id, parent;
  int shared, master; /* the peer groups that it is in, and is a slave of; 0: none */
  dev_t device;
  char *root; /* the folder of the file system that it shows */
  char *point, *type, *source, *options;
  bool selected; /* it must be unmounted */
  bool of_disk;  /* it shows the disk, or a file system that is stored on the disk */
};

struct table {
  ino_t inode; /* of the namespace */
  int file;    /* for setns */
  pid_t pid;   /* a process in it */
  bool has_koi; /* a launcher or guard runs in it */
  bool pins_disk; /* it has a mount of the disk that ends only with the namespace */
  char *text;
  struct mount *mounts;
  size_t count;
};

/* The first is that of this process. */
struct tables { struct table *items; size_t count; };

#define EACH_TABLE(t, all) for (struct table *t = (all)->items; t < (all)->items + (all)->count; t++)
#define EACH_MOUNT(m, t) for (struct mount *m = (t)->mounts; m < (t)->mounts + (t)->count; m++)

/* Opens the namespace of this process. Must come first. */
void open_own_table(struct tables *tables);

/* Finds those of all other processes anew. Pointers into `tables` are no longer valid. */
void open_other_tables(struct tables *tables);

/* An open namespace keeps its mounts, also after its last process has ended. */
void close_other_tables(struct tables *tables);

/* False if this process may not enter it. */
bool enter_table(const struct table *table);

/* Enters the namespace and reads its mounts anew. A namespace that cannot be entered is read from outside. */
void read_table(struct table *table);

/* /proc of the own namespace, whichever was entered. */
extern int proc_folder;

/* Zero if the process is gone or may not be inspected. */
ino_t namespace_of(pid_t pid);

/* Whether it is a launcher or a guard. */
bool is_koi(pid_t pid);

struct mount *mount_by_id(const struct table *table, int id);

/* Whether `path` is `folder` or lies below it. */
bool is_within(const char *path, const char *folder);

/* Whether its path leads to it, so that umount(2) acts on it and on no other. */
bool is_reachable(const struct table *table, const struct mount *mount);

/* Whether the kernel unmounts `copy`, of that table, together with `origin`, of the first table. */
bool is_propagated_from(const struct tables *tables, const struct table *table, const struct mount *copy,
    const struct mount *origin);

#endif
