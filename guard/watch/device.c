#define _GNU_SOURCE
#include "device.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#include "../common/trees.h"
#include "armed.h"
#include "suspension.h"
#include "holder.h"

const char *device_path;
static int device = -1;

#ifdef KOI_TEST /* any file is a device, and the machine is not touched */
static const char *unfit(void) { return NULL; }
/* RUN_DIR/timeouts has the least and the most that it accepts; RUN_DIR/timeout gets what is set. */
static int timeout_now = 30;
static bool counts_twice(void) { /* RUN_DIR/twice says so */
  char path[PATH_MAX + 16];
  snprintf(path, sizeof path, "%s/twice", run_dir);
  return access(path, F_OK) == 0;
}
static int get_countdown(void) { return timeout_now; }
static int set_countdown(int seconds) {
  char path[PATH_MAX + 16], text[32] = "";
  int least = 0, most = INT_MAX;
  snprintf(path, sizeof path, "%s/timeouts", run_dir);
  if (read_text(path, text, sizeof text) > 0 && sscanf(text, "%d %d", &least, &most) != 2) return -1;
  if (seconds < least || seconds > most) return -1;
  snprintf(path, sizeof path, "%s/timeout", run_dir);
  snprintf(text, sizeof text, "%d", seconds);
  write_text(path, text);
  return timeout_now = seconds;
}
static int open_device(void) { /* the lock makes it exclusive until its last close, as a real one is */
  int file = open(device_path, O_WRONLY | O_NONBLOCK | O_CLOEXEC);
  if (file < 0 || flock(file, LOCK_EX | LOCK_NB) == 0) return file;
  close(file);
  return errno = EBUSY, -1;
}
#else
/* Without nowayout it stops when we die; and to open it is to start it: so it is looked at before. */
static const char *unfit(void) {
  char path[96] = "/sys/class/watchdog/watchdog0/nowayout", said = 0; /* its old name is 10:130 */
  struct stat s;
  if (stat(device_path, &s) != 0) return strerror(errno);
  if (!S_ISCHR(s.st_mode)) return "it is no device";
  unsigned most = major(s.st_rdev), least = minor(s.st_rdev);
  if (most != 10 || least != 130) snprintf(path, sizeof path, "/sys/dev/char/%u:%u/nowayout", most, least);
  int file = open(path, O_RDONLY | O_CLOEXEC);
  bool known = file >= 0 && read(file, &said, 1) == 1;
  if (file >= 0) close(file);
  return !known ? "nobody says whether it has nowayout" : said == '1' ? NULL : "it is without nowayout";
}
/* Intel's TCO timer can reset the machine only when it expires for the second time. */
static bool counts_twice(void) {
  struct watchdog_info info = {0};
  if (ioctl(device, WDIOC_GETSUPPORT, &info) != 0) return false;
  return strncmp((const char *) info.identity, "iTCO_wdt", sizeof info.identity) == 0;
}
/* Both return the driver's timeout in force, or -1. To set it feeds the device. */
static int get_countdown(void) {
  int seconds = 0;
  return ioctl(device, WDIOC_GETTIMEOUT, &seconds) == 0 ? seconds : -1;
}
static int set_countdown(int seconds) {
  return ioctl(device, WDIOC_SETTIMEOUT, &seconds) == 0 ? seconds : -1;
}
static int open_device(void) { return open(device_path, O_WRONLY | O_NONBLOCK | O_CLOEXEC); }
#endif

/* Both return the time from the last feeding to the reset, or -1. */
static int get_timeout(void) {
  int seconds = get_countdown();
  return seconds > 0 && counts_twice() ? 2 * seconds : seconds;
}
static int set_timeout(int seconds) {
  if (!counts_twice()) return set_countdown(seconds);
  int half = seconds < 2 ? -1 : set_countdown(seconds / 2);
  return half < 0 ? -1 : 2 * half;
}

void complain(const char *trouble) {
  static char last[256];
  char text[288];
  if (strncmp(last, trouble, sizeof last - 1) == 0) return;
  snprintf(last, sizeof last, "%s", trouble);
  int length = snprintf(text, sizeof text, "the watchdog device: %s", last);
  if (trouble[0] != 0) say('M', watches, text, (size_t) length);
}

/* Not if an epoch is past Lhard and not demoted for certain, or was left so by an earlier run: then the reset
   shall come. To open or close the device would put it off, too. The cells count beside our own state, since
   an epoch may be armed by the other guard alone. The clock is read anew: the loop's may be old by now. */
static bool is_safe(void) {
  struct moment t = now();
  for (struct watch *w = watches + 1; w < watches + CELLS; w++) {
    const struct cell *c = cell_of(w);
    if (c->left[0] != 0 && c->left[1] != 0) return false;
    uint64_t epoch = c->epoch, phase = c->phase;
    bool armed = epoch != 0 && (c->armed[0] == epoch || c->armed[1] == epoch || w->refused == epoch);
    if ((w->epoch == 0 && !armed) || phase == CONFIRMED) continue;
    if (phase == UNCONFIRMED) return false;
    if (is_suspended(w)) continue;
    if (w->epoch != 0 ? since(w->t0, t) >= w->hard : lease_age(c) >= c->hard) return false;
  }
  return true;
}

/* Only while it is safe: the last close feeds the device. */
static void close_device(void) {
  stop_holder();
  close(device);
  device = -1;
}

static bool is_with_peer(void) {
  uint64_t feeder = board->feeder;
  return feeder != 0 && feeder == board->guards[!me].pid && is_ours((pid_t) feeder);
}

/* The device is open elsewhere. A holder whose guard is gone is ended. Anything else is reported, unless it
   passes like a guard that is just exiting. True: it may be free in a moment. */
static bool handle_busy(unsigned attempts) {
  enum { QUICK = 20, PATIENT = 30, RESCAN = 100 };
  if (attempts == 1 || attempts == QUICK || attempts % RESCAN == 0) kill_orphaned_holders();
  if (attempts >= PATIENT) {
    complain("another program has it open, so koi cannot feed it. If that is systemd, set"
             " RuntimeWatchdogSec=off in system.conf; or give koi another device");
  }
  return attempts < QUICK;
}

/* The shortest timeout between these two that the driver accepts; the current one stays in force. */
static int shortest_timeout(int rejected, int current) {
  enum { MAX_TRIES = 60 };
  for (int seconds = rejected + 1; seconds < current && seconds <= rejected + MAX_TRIES; seconds++) {
    int granted = set_timeout(seconds);
    if (granted < 0) continue;
    set_timeout(current);
    return granted;
  }
  return current;
}

/* A device that resets later than the electors assume is fed, but does not count. */
static void configure_timeout(void) {
  char text[256] = "";
  int wanted = (int) board->timeout, seconds = set_timeout(wanted);
  if (seconds < 0) seconds = get_timeout();
  board->slow = seconds < 0 || seconds > wanted;
  if (seconds < 0) {
    snprintf(text, sizeof text, "its driver neither sets nor reports a timeout; give koi another device");
  } else if (seconds > wanted) {
    int shortest = shortest_timeout(wanted, seconds);
    snprintf(text, sizeof text, "it rejects a timeout of %d s; the shortest that it accepts is %d s. Set"
             " watchdog.timeout to %ds or more on every node", wanted, shortest, shortest);
  }
  complain(text);
}

static bool may_acquire(void) { return device < 0 && (me == 0 || peer_lost) && is_safe(); }

/* True: try again in a moment. */
static bool acquire_device(void) {
  static unsigned busy; /* attempts in a row that met EBUSY */
  if (is_with_peer()) return busy = 0, false;
  const char *trouble = unfit();
  device = trouble == NULL ? open_device() : -1;
  if (device < 0 && trouble == NULL && errno == EBUSY) return handle_busy(++busy);
  busy = 0;
  if (device < 0) return complain(trouble == NULL ? strerror(errno) : trouble), false;
  board->feeder = (uint64_t) getpid();
  configure_timeout();
  return false;
}

void feed(void) {
  static uint64_t again;
  if (device_path == NULL || board->feed == 0) return;
  if (at.boot < again) {
    if (device >= 0 || me == 0 || peer_lost) want(again - at.boot);
    return;
  }
  bool soon = may_acquire() && acquire_device();
  again = at.boot + (soon ? 5 * MILLI : board->feed);
  if (device >= 0 || soon) want(again - at.boot);
  if (device < 0) return;
  if (!ensure_holder(device)) complain("cannot start the process that keeps it open");
  if (!is_safe()) return;
  if (write(device, "", 1) == 1) {
    board->fed = at.boot;
  } else if (errno != EAGAIN) {
    complain(strerror(errno));
    close_device();
    board->fed = 0;
  }
}

bool stays_for_device(void) {
  bool wanted = board->end == 1 && device_path != NULL && board->feed != 0;
  while (wanted && may_acquire() && acquire_device()) nanosleep(&(struct timespec){0, 5 * MILLI}, NULL);
  return device >= 0;
}

bool prepare_device_for_shutdown(void) {
  enum { SHUTDOWN_SECONDS = 600 }; /* as systemd's RebootWatchdogSec */
  if (!is_safe()) return false;
  int seconds = SHUTDOWN_SECONDS;
  while (device >= 0 && seconds > (int) board->timeout && set_timeout(seconds) < 0) seconds--;
  return true;
}

void leave_device(void) {
  if (device >= 0 && is_safe()) close_device();
}
