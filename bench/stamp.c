/*
 * The service of the benchmarks: linked as each of its scripts, it writes when that began and when it ended.
 * No shell script, since one that asks `date` has run for several milliseconds before it knows when it began.
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static struct timespec now(void) {
  struct timespec t;
  clock_gettime(CLOCK_REALTIME, &t);
  return t;
}

static int stamp(char *line, size_t size, struct timespec t, const char *action, const char *word) {
  const char *node = getenv("KOI_NODE"), *epoch = getenv("KOI_EPOCH");
  return snprintf(line, size, "%lld.%09ld %s bench %s-%s %s\n", (long long) t.tv_sec, t.tv_nsec,
      node == NULL ? "?" : node, action, word, epoch == NULL ? "-" : epoch);
}

int main(int count, char **arguments) {
  struct timespec begin = now();
  const char *folder = getenv("KOI_DEMO"), *slash = count < 1 ? NULL : strrchr(arguments[0], '/');
  char path[4096], lines[1024];
  if (folder == NULL || slash == NULL) return 2;
  snprintf(path, sizeof path, "%s/scripts.log", folder);
  int log = open(path, O_WRONLY | O_APPEND);
  size_t length = (size_t) stamp(lines, 512, begin, slash + 1, "begins");
  length += (size_t) stamp(lines + length, 512, now(), slash + 1, "ends");
  return log >= 0 && write(log, lines, length) == (ssize_t) length ? 0 : 1;
}
