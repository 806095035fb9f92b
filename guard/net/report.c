#define _GNU_SOURCE
#include "report.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static char last[1024];

const char *last_report(void) { return last; }

bool report(const char *subject, const char *format, ...) {
  char line[sizeof last];
  int used = snprintf(line, sizeof line, "%.200s: ", subject);
  va_list values;
  va_start(values, format);
  vsnprintf(line + used, sizeof line - (size_t) used, format, values);
  va_end(values);
  if (strcmp(line, last) == 0) return false; /* a step that is tried again says it once */
  strcpy(last, line);
  va_start(values, format);
  fprintf(stderr, "%s: ", subject);
  vfprintf(stderr, format, values);
  fputc('\n', stderr);
  va_end(values);
  return false;
}

bool report_errno(const char *subject, const char *action) {
  if (errno != EPERM) return report(subject, "cannot %s: %s", action, strerror(errno));
  return report(subject, "cannot %s: this needs root, or CAP_NET_ADMIN and CAP_NET_RAW", action);
}
