/*
 * Keeps a guard that is built with a newer glibc runnable with glibc 2.34, which RHEL 9 has.
 *
 * With _GNU_SOURCE, the headers of glibc 2.38 and later replace these functions by variants that older
 * versions lack. The variants only add binary numbers such as 0b101, which the guard never reads. This file
 * does not define _GNU_SOURCE, so its own calls reach the original functions.
 */
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#if defined _GNU_SOURCE || __STDC_VERSION__ > 201710L
#error "compile with -std=c11 and without -D_GNU_SOURCE, or these functions would call themselves"
#endif

#pragma GCC visibility push(hidden) /* libraries keep glibc's own */

long __isoc23_strtol(const char *text, char **end, int base) { return strtol(text, end, base); }

unsigned long __isoc23_strtoul(const char *text, char **end, int base) { return strtoul(text, end, base); }

unsigned long long __isoc23_strtoull(const char *text, char **end, int base) {
  return strtoull(text, end, base);
}

int __isoc23_sscanf(const char *text, const char *format, ...) {
  va_list values;
  va_start(values, format);
  int count = vsscanf(text, format, values);
  va_end(values);
  return count;
}

int __isoc23_fscanf(FILE *file, const char *format, ...) {
  va_list values;
  va_start(values, format);
  int count = vfscanf(file, format, values);
  va_end(values);
  return count;
}

#pragma GCC visibility pop
