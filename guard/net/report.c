#define _GNU_SOURCE
#include "report.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

bool report(const char *subject, const char *format, ...) {
  va_list values;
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
