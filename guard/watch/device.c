#define _GNU_SOURCE
#include "device.h"

#include <errno.h>
#include <fcntl.h>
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
#include "holder.h"

const char *device_path;
static int device = -1;

#ifdef KOI_TEST /* any file is a device, and the machine is not touched */
static const char *unfit(void) { return NULL; }
static bool is_slow(void) { return false; }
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
/* Whether it leaves a machine alive for longer than the electors think. */
static bool is_slow(void) {
  int seconds = (int) board->timeout, wanted = seconds;
  bool said = ioctl(device, WDIOC_SETTIMEOUT, &seconds) == 0
      || ioctl(device, WDIOC_GETTIMEOUT, &seconds) == 0;
  return !said || seconds > wanted;
}
static int open_device(void) { return open(device_path, O_WRONLY | O_NONBLOCK | O_CLOEXEC); }
#endif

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
  complain((board->slow = is_slow()) ? "it resets later than watchdog.timeout" : "");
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

void leave_device(void) {
  if (device >= 0 && is_safe()) close_device();
}
