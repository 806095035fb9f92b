#define _GNU_SOURCE
#include "reboot.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <unistd.h>

#include "armed.h"

#ifdef KOI_TEST /* files in the run folder stand for the machine, which is not touched */
static const char *in_run_dir(const char *name) {
  static char path[PATH_MAX + 32];
  snprintf(path, sizeof path, "%s%s", run_dir, name);
  return path;
}
static bool is_in_container(void) { return access(in_run_dir("/container"), F_OK) == 0; }
static bool reboot_by_sysrq(void) { return write_text(in_run_dir("/sysrq-trigger"), "b"); }
static bool reboot_by_system_call(void) {
  int file = open(in_run_dir("/rebooted"), O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  return file >= 0 && close(file) == 0;
}
#else
static bool is_in_container(void) {
  const ino_t initial = 0xeffffffc; /* the kernel's PROC_PID_INIT_INO */
  struct stat s;
  return stat("/proc/self/ns/pid", &s) == 0 && s.st_ino != initial;
}
static bool reboot_by_sysrq(void) { return write_text("/proc/sysrq-trigger", "b"); }
static bool reboot_by_system_call(void) { return reboot(RB_AUTOBOOT) == 0; }
#endif

static void report_no_reboot(const char *what) {
  char text[256];
  snprintf(text, sizeof text, "last_resort: %s: %s", what, strerror(errno));
  say('M', watches, text, strlen(text));
  fprintf(stderr, "koi-guard: %s\n", text); /* the daemon may be gone */
}

void reboot_now(void) {
  /* In a container SysRq would restart the host; reboot(2) ends only the container. */
  if (!is_in_container()) {
    if (reboot_by_sysrq()) return;
    if (board->fed != 0 && board->slow == 0) {
      return report_no_reboot("leaving the reset to the watchdog, because SysRq is not available");
    }
  }
  if (!reboot_by_system_call()) report_no_reboot("cannot reboot");
}
