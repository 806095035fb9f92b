/*
 * Users and their groups, with a copy of the last good answer in the folder that KOI_USERS names.
 * Listing a user's groups asks every source of nsswitch.conf, also for a local user, so without the copy
 * a silent directory server would hold up each script.
 */
#ifndef KOI_SERVICE_ACCOUNTS_H
#define KOI_SERVICE_ACCOUNTS_H

#include <limits.h>
#include <stdint.h>
#include <sys/types.h>

struct account {
  uint64_t format;
  uint64_t files; /* changes with /etc/passwd and /etc/group */
  int is_local;   /* whether /etc/passwd has it */
  uid_t uid;
  gid_t gid;
  int group_count;
  char name[256], home[PATH_MAX];
  gid_t groups[NGROUPS_MAX];
};

/* By name or number; NULL if there is none. */
const struct account *find_account(const char *user);

/* Renews each copy in the folder. It waits for as long as the sources take. */
int refresh_accounts(const char *folder);

#endif
