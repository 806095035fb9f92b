#define _GNU_SOURCE
#include "mounts.h"

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "../common/trees.h"

enum { MAX_SLAVE_DEPTH = 64 };

int proc_folder = -1;
static ino_t entered, own_namespace;
static int own_root; /* setns moves to the root of the namespace, which in a chroot is another */

static void *resize(void *old, size_t size) {
  void *larger = realloc(old, size);
  if (larger == NULL) die("read the mount table");
  return larger;
}

ino_t namespace_of(pid_t pid) {
  char path[32];
  struct stat s;
  snprintf(path, sizeof path, "%d/ns/mnt", pid);
  return fstatat(proc_folder, path, &s, 0) == 0 ? s.st_ino : 0;
}

bool is_koi(pid_t pid) {
  char path[32], line[4096];
  struct process p;
  /* The name first: reading the command line of a process that hangs in the kernel may hang too. */
  if (read_process(pid, &p) != 1 || strncmp(p.name, "koi-guard", 9) != 0) return false;
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t length = read_text(path, line, sizeof line);
  const char *use = strlen(line) < length ? line + strlen(line) + 1 : "";
  return strcmp(use, "launcher") == 0 || strcmp(use, "guard") == 0 || strcmp(use, "hold") == 0;
}

static struct table *add_table(struct tables *tables, const char *process) {
  char path[48];
  struct stat s;
  snprintf(path, sizeof path, "%s/ns/mnt", process);
  int file = openat(proc_folder, path, O_RDONLY | O_CLOEXEC);
  if (file < 0 && (errno == EMFILE || errno == ENFILE)) die("open a mount namespace");
  if (file < 0) return NULL;
  must(fstat(file, &s), "inspect a mount namespace");
  tables->items = resize(tables->items, (tables->count + 1) * sizeof *tables->items);
  struct table *table = &tables->items[tables->count++];
  *table = (struct table){.inode = s.st_ino, .file = file, .pid = (pid_t) strtol(process, NULL, 10)};
  return table;
}

void open_own_table(struct tables *tables) {
  proc.file = proc_folder = must(open("/proc", O_RDONLY | O_DIRECTORY | O_CLOEXEC), "read /proc");
  const struct table *own = add_table(tables, "self");
  if (own == NULL) die("open the mount namespace");
  entered = own_namespace = own->inode;
  own_root = must(open("/", O_PATH | O_DIRECTORY | O_CLOEXEC), "open the root folder");
}

void close_other_tables(struct tables *tables) {
  while (tables->count > 1) {
    struct table *table = &tables->items[--tables->count];
    close(table->file);
    free(table->text);
    free(table->mounts);
  }
}

void open_other_tables(struct tables *tables) {
  close_other_tables(tables);
  struct rlimit files;
  must(getrlimit(RLIMIT_NOFILE, &files), "read the limit on open files");
  must(setrlimit(RLIMIT_NOFILE, &(struct rlimit){files.rlim_max, files.rlim_max}), "raise that limit");
  rewind_proc();
  for (pid_t pid; (pid = next_pid()) != 0;) {
    ino_t inode = namespace_of(pid);
    if (inode == 0 || inode == tables->items[0].inode) continue;
    struct table *found = NULL;
    EACH_TABLE(table, tables) found = table->inode == inode ? table : found;
    char name[16];
    snprintf(name, sizeof name, "%d", pid);
    if (found == NULL) found = add_table(tables, name);
    if (found != NULL && !found->has_koi) found->has_koi = is_koi(pid);
  }
}

bool enter_table(const struct table *table) {
  if (entered == table->inode) return true;
  if (setns(table->file, CLONE_NEWNS) != 0) return false;
  entered = table->inode;
  return entered != own_namespace || (fchdir(own_root) == 0 && chroot(".") == 0);
}

/* The kernel writes a blank, a comma and the like as a backslash and three octal digits. */
static char *unescape(char *text) {
  char *to = text;
  for (const char *from = text; *from != 0; from++) {
    bool octal = from[0] == '\\' && strspn(from + 1, "01234567") >= 3;
    *to++ = octal ? (char) ((from[1] - '0') << 6 | (from[2] - '0') << 3 | (from[3] - '0')) : *from;
    if (octal) from += 3;
  }
  *to = 0;
  return text;
}

static char *next_field(char **line) {
  char *field = strsep(line, " ");
  if (field == NULL) errno = EINVAL, die("understand the mount table");
  return field;
}

static struct mount parse_line(char *line) {
  struct mount mount = {0};
  mount.id = (int) strtol(next_field(&line), NULL, 10);
  mount.parent = (int) strtol(next_field(&line), NULL, 10);
  char *colon = NULL;
  unsigned long major = strtoul(next_field(&line), &colon, 10);
  mount.device = makedev((unsigned) major, (unsigned) strtoul(colon + (*colon == ':'), NULL, 10));
  mount.root = unescape(next_field(&line));
  mount.point = unescape(next_field(&line));
  for (const char *field; strcmp(field = next_field(&line), "-") != 0;) {
    if (strncmp(field, "shared:", 7) == 0) mount.shared = (int) strtol(field + 7, NULL, 10);
    if (strncmp(field, "master:", 7) == 0) mount.master = (int) strtol(field + 7, NULL, 10);
  }
  mount.type = next_field(&line);
  mount.source = unescape(next_field(&line));
  mount.options = unescape(next_field(&line));
  return mount;
}

void read_table(struct table *table) {
  char path[48] = "self/mountinfo";
  bool inside = enter_table(table);
  if (!inside) snprintf(path, sizeof path, "%d/mountinfo", table->pid);
  int file = openat(proc_folder, path, O_RDONLY | O_CLOEXEC);
  if (file < 0 && inside) die("read the mount table");
  table->count = 0;
  if (file < 0) return;
  size_t length = 0;
  for (int got = 1; got > 0; length += (size_t) got) {
    table->text = resize(table->text, length + BUFFER + 1);
    got = must((int) read(file, table->text + length, BUFFER), "read the mount table");
  }
  close(file);
  table->text[length] = 0;
  for (char *rest = table->text, *line; (line = strsep(&rest, "\n")) != NULL && *line != 0;) {
    table->mounts = resize(table->mounts, (table->count + 1) * sizeof *table->mounts);
    table->mounts[table->count++] = parse_line(line);
  }
}

struct mount *mount_by_id(const struct table *table, int id) {
  EACH_MOUNT(mount, table) if (mount->id == id) return mount;
  return NULL;
}

bool is_within(const char *path, const char *folder) {
  size_t length = strlen(folder);
  while (length > 0 && folder[length - 1] == '/') length--;
  return strncmp(path, folder, length) == 0 && (path[length] == 0 || path[length] == '/');
}

bool is_reachable(const struct table *table, const struct mount *mount) {
  EACH_MOUNT(child, table) {
    if (child != mount && child->parent == mount->id && strcmp(child->point, mount->point) == 0) return false;
  }
  for (size_t depth = 0; mount != NULL && mount->parent != mount->id && depth < table->count; depth++) {
    EACH_MOUNT(other, table) {
      bool sibling = other != mount && other->parent == mount->parent && other->id != mount->parent;
      if (sibling && is_within(mount->point, other->point)) return false;
    }
    mount = mount_by_id(table, mount->parent);
  }
  return true;
}

static int master_of_group(const struct tables *tables, int group) {
  EACH_TABLE(table, tables) EACH_MOUNT(mount, table) if (mount->shared == group) return mount->master;
  return 0;
}

/* The folder of its parent's file system that it is mounted on. */
static bool folder_of(const struct mount *mount, const struct mount *parent, char *folder, size_t size) {
  if (!is_within(mount->point, parent->point)) return false;
  const char *root = strcmp(parent->root, "/") == 0 ? "" : parent->root;
  const char *rest = mount->point + (strcmp(parent->point, "/") == 0 ? 0 : strlen(parent->point));
  return (size_t) snprintf(folder, size, "%s%s", root, rest) < size;
}

bool is_propagated_from(const struct tables *tables, const struct table *table, const struct mount *copy,
    const struct mount *origin) {
  char here[8192], there[8192];
  const struct mount *from = mount_by_id(tables->items, origin->parent);
  const struct mount *to = mount_by_id(table, copy->parent);
  if (from == NULL || to == NULL || from->shared == 0) return false;
  if (!folder_of(origin, from, here, sizeof here) || !folder_of(copy, to, there, sizeof there)) return false;
  if (strcmp(here, there) != 0) return false;
  int group = to->shared == from->shared ? to->shared : to->master;
  for (int depth = 0; group != 0 && group != from->shared && depth < MAX_SLAVE_DEPTH; depth++) {
    group = master_of_group(tables, group);
  }
  return group == from->shared;
}
