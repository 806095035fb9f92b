#define _GNU_SOURCE
#include "oom.h"

#include <linux/capability.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base.h"

static const char file[] = "/proc/self/oom_score_adj";
static const char protected_rank[] = "-999\n"; /* behind every service, but not exempt */

static bool has_rank(const char *rank) {
  char own[16];
  read_text(file, own, sizeof own);
  return strcmp(own, rank) == 0;
}

void protect_from_oom_killer(void) {
  if (has_rank("0\n")) write_text(file, protected_rank);
}

/* The kernel takes a rank that is written with CAP_SYS_RESOURCE as the lowest that is allowed without it. */
void drop_oom_protection(void) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct sets[2];
  if (!has_rank(protected_rank)) return;
  if (syscall(SYS_capget, &header, sets) == 0) {
    sets[0].effective &= ~(1u << CAP_SYS_RESOURCE); /* exec gives it back */
    syscall(SYS_capset, &header, sets);
  }
  write_text(file, "0");
}
