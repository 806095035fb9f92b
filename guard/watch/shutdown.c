#define _GNU_SOURCE
#include "shutdown.h"

#include <linux/limits.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>

#include "../common/base.h"
#include "armed.h"

static size_t read_name_of_init(char *name, size_t size) {
#ifdef KOI_TEST
  static char path[PATH_MAX + 16];
  snprintf(path, sizeof path, "%s/init-comm", run_dir);
  return read_text(path, name, size);
#else
  return read_text("/proc/1/comm", name, size);
#endif
}

bool is_final_shutdown(void) {
  char name[32];
  sigset_t pending;
  if (sigpending(&pending) != 0 || sigismember(&pending, SIGTERM) != 1) return false;
  return read_name_of_init(name, sizeof name) > 0 && strcmp(name, "systemd-shutdow\n") == 0; /* 15 bytes */
}
