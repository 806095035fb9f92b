#define _GNU_SOURCE
#include "remove.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <mntent.h>
#include <stdio.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <time.h>

#include "../common/base.h"

enum { UNMOUNT_TRIES = 20 }; /* 5 ms apart: its last user may just be dying */

/* One request to the kernel's routing tables; false: it cannot be asked. The answer is read from `file`. */
static bool ask_routes(int file, uint16_t type, uint16_t flags, const struct ifaddrmsg *which,
    const void *address, size_t size) {
  struct {
    struct nlmsghdr head; struct ifaddrmsg which; struct rtattr local; unsigned char address[16];
  } ask;
  size_t length = NLMSG_LENGTH(sizeof *which) + (size == 0 ? 0 : RTA_LENGTH(size));
  ask.head = (struct nlmsghdr){.nlmsg_len = (uint32_t) length, .nlmsg_type = type,
      .nlmsg_flags = (uint16_t) (NLM_F_REQUEST | flags)};
  ask.which = *which;
  ask.local = (struct rtattr){.rta_len = (uint16_t) RTA_LENGTH(size), .rta_type = IFA_LOCAL};
  if (size > 0) memcpy(ask.address, address, size);
  return send(file, &ask, length, 0) == (ssize_t) length;
}

/* Whether this entry is of the address. IPv6 names it IFA_ADDRESS, unless there is a peer. */
static bool is_of(struct nlmsghdr *head, const void *address, size_t size) {
  struct ifaddrmsg *entry = NLMSG_DATA(head);
  const void *said = NULL;
  int left = (int) IFA_PAYLOAD(head);
  for (struct rtattr *a = IFA_RTA(entry); RTA_OK(a, left); a = RTA_NEXT(a, left)) {
    bool local = a->rta_type == IFA_LOCAL;
    if (local || (a->rta_type == IFA_ADDRESS && said == NULL)) said = RTA_DATA(a);
    if (local) break;
  }
  return said != NULL && memcmp(said, address, size) == 0;
}

/* Where the address is. 1: there, 0: nowhere, -1: nobody says. Reads all, for the next question's sake. */
static int find_address(int file, struct ifaddrmsg *which, const void *address, size_t size) {
  static union { struct nlmsghdr head; char bytes[64 * 1024]; } answer;
  struct ifaddrmsg all = {.ifa_family = which->ifa_family};
  if (!ask_routes(file, RTM_GETADDR, NLM_F_DUMP, &all, NULL, 0)) return -1;
  for (int found = 0;;) {
    ssize_t got = recv(file, &answer, sizeof answer, 0);
    if (got <= 0) return -1;
    unsigned left = (unsigned) got;
    for (struct nlmsghdr *head = &answer.head; NLMSG_OK(head, left); head = NLMSG_NEXT(head, left)) {
      if (head->nlmsg_type == NLMSG_DONE) return found;
      if (head->nlmsg_type == NLMSG_ERROR) return errno = EIO, -1;
      if (found != 0 || head->nlmsg_type != RTM_NEWADDR || !is_of(head, address, size)) continue;
      found = 1;
      *which = *(struct ifaddrmsg *) NLMSG_DATA(head);
    }
  }
}

/* From every interface that has it, whatever its prefix. */
static bool remove_address(unsigned char family, const void *address) {
  size_t size = family == AF_INET ? 4 : 16;
  int file = socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE), there = -1;
  struct ifaddrmsg which = {.ifa_family = family};
  while (file >= 0 && (there = find_address(file, &which, address, size)) > 0) {
    struct { struct nlmsghdr head; struct nlmsgerr error; char rest[256]; } answer = {0};
    bool asked = ask_routes(file, RTM_DELADDR, NLM_F_ACK, &which, address, size);
    if (!asked || recv(file, &answer, sizeof answer, 0) <= 0) return false;
    errno = -answer.error.error;
    if (errno != 0 && errno != EADDRNOTAVAIL) return false; /* else another was faster: look again */
  }
  return there == 0;
}

/* Whether the mount table has this path, or cannot be read. It asks no file system. */
static bool is_listed(const char *path) {
  FILE *table = setmntent("/proc/self/mounts", "re");
  if (table == NULL) return true;
  size_t length = strlen(path);
  while (length > 1 && path[length - 1] == '/') length--;
  bool listed = false;
  for (const struct mntent *entry; !listed && (entry = getmntent(table)) != NULL;) {
    listed = strlen(entry->mnt_dir) == length && memcmp(entry->mnt_dir, path, length) == 0;
  }
  endmntent(table);
  return listed;
}

/* Never lazily: a mount that only its users still see is still written to. */
static bool unmount(const char *path) {
  for (int i = 0; i < UNMOUNT_TRIES; i++) {
    struct statx s;
    /* A file system that has failed (EIO, ESTALE, ENOTCONN) does not answer, but can be unmounted. */
    bool answers = statx(AT_FDCWD, path, AT_NO_AUTOMOUNT | AT_STATX_DONT_SYNC, 0, &s) == 0;
    if (!answers && (errno == ENOENT || errno == ENOTDIR)) return true;
    if (answers && (s.stx_attributes_mask & STATX_ATTR_MOUNT_ROOT) == 0) return errno = ENOSYS, false;
    if (answers && (s.stx_attributes & STATX_ATTR_MOUNT_ROOT) == 0) return true;
    if (umount2(path, 0) == 0) i = 0; /* there may be another below it */
    else if (errno == EINVAL && !answers) return !is_listed(path) || (errno = EINVAL, false); /* no mount? */
    else if (errno != EBUSY) return false;
    else nanosleep(&(struct timespec){0, 5 * MILLI}, NULL);
  }
  return errno = EBUSY, false;
}

/* systemctl waits until it has stopped; 5: there is no such unit, so it does not run either. */
static int stop_unit(const char *unit) {
  pid_t pid = fork();
  if (pid == 0) {
    execlp("systemctl", "systemctl", "stop", "--", unit, (char *) NULL);
    fprintf(stderr, "cannot run systemctl: %s\n", strerror(errno));
    _exit(127);
  }
  int status = -1;
  if (pid < 0 || waitpid(pid, &status, 0) != pid || !WIFEXITED(status)) return 1;
  return WEXITSTATUS(status) == 5 ? 0 : WEXITSTATUS(status);
}

int remove_leftover(const char *what) {
  unsigned char address[16];
  bool four = inet_pton(AF_INET, what, address) == 1;
  if (!four && what[0] != '/' && inet_pton(AF_INET6, what, address) != 1) return stop_unit(what);
  if (what[0] == '/' ? unmount(what) : remove_address(four ? AF_INET : AF_INET6, address)) return 0;
  fprintf(stderr, "cannot remove %s: %s\n", what, strerror(errno));
  return 1;
}
