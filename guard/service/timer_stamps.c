/*
 * systemd sets the modification time of a timer's stamp file when it triggers the job, and reads it when the
 * timer starts. It then makes up for a run that was due after that time. It ignores a time in the future.
 */
#define _GNU_SOURCE
#include "timer_stamps.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define STAMP_FOLDER "/var/lib/systemd/timers"

/* As in TimerStamps.java. */
#define MAX_CLOCK_OFFSET (5 * SECOND)

/* The list has words NAME=NANOSECONDS. 0: it lacks this timer. */
static uint64_t listed_stamp(const char *list, const char *timer) {
  size_t length = strlen(timer);
  for (const char *word = list; *word != 0; word += strspn(word, " ")) {
    bool matches = strncmp(word, timer, length) == 0 && word[length] == '=';
    if (matches) return strtoull(word + length + 1, NULL, 10);
    word += strcspn(word, " ");
  }
  return 0;
}

static uint64_t read_stamp(const char *path) {
  struct stat file;
  if (stat(path, &file) != 0) return 0;
  return (uint64_t) file.st_mtim.tv_sec * SECOND + (uint64_t) file.st_mtim.tv_nsec;
}

/* By a rename, because a new file has the present time, and would hide a run that is due. */
static bool write_stamp(const char *path, uint64_t stamp) {
  char staged[] = STAMP_FOLDER "/.koi-XXXXXX";
  if (mkdir(STAMP_FOLDER, 0755) != 0 && errno != EEXIST) return false;
  int file = mkostemp(staged, O_CLOEXEC);
  if (file < 0) return false;
  struct timespec at = {(time_t) (stamp / SECOND), (long) (stamp % SECOND)};
  bool written = futimens(file, (struct timespec[]){at, at}) == 0 && rename(staged, path) == 0;
  int cause = errno;
  if (!written) unlink(staged);
  close(file);
  errno = cause;
  return written;
}

/* With a clock that is behind the last master's, the last run would be due once more. */
static void await_time(uint64_t stamp) {
  uint64_t present = read_clock(CLOCK_REALTIME);
  if (stamp >= present && stamp - present <= MAX_CLOCK_OFFSET) {
    poll(NULL, 0, (int) ((stamp - present) / MILLI) + 1);
  }
}

void exchange_stamps(const struct units *units, bool starting) {
  const char *list = getenv("KOI_TIMER_STAMPS");
  for (const struct unit *unit = units->items; list != NULL && unit < units->items + units->count; unit++) {
    if (!unit->persistent) continue;
    char path[sizeof STAMP_FOLDER "/stamp-" + UNIT_NAME_SIZE];
    snprintf(path, sizeof path, STAMP_FOLDER "/stamp-%s", unit->id);
    uint64_t shared = listed_stamp(list, unit->id);
    if (is_down(unit) && shared > read_stamp(path) && !write_stamp(path, shared)) {
      printf("KOI_NOTICE [TIMER_STAMP_UNWRITABLE] %s may repeat its last run on this node: %s\n", unit->id,
          strerror(errno));
      printf("KOI_ADVICE Let koinode write to " STAMP_FOLDER " on that node\n");
    }
    uint64_t stamp = read_stamp(path);
    if (stamp != 0) printf("KOI_TIMER_STAMP %s=%" PRIu64 "\n", unit->id, stamp);
    if (starting) await_time(stamp);
  }
}
