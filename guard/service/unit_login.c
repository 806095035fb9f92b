#define _GNU_SOURCE
#include "unit_login.h"

#include <errno.h>
#include <linux/limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "../common/systemctl.h"

bool has_login(void) { return getenv("KOI_LOGIN") != NULL && getenv("DATABASE_URL") != NULL; }

/* Between double quotes, systemd gives only these four characters a meaning. */
static void print_variable(FILE *file, const char *name) {
  const char *value = getenv(name);
  if (value == NULL) return;
  fprintf(file, "%s=\"", name);
  for (; *value != 0; value++) fprintf(file, strchr("\"\\`$", *value) != NULL ? "\\%c" : "%c", *value);
  fputs("\"\n", file);
}

static bool replace_file(const char *path) {
  char draft[] = LOGINS "/.XXXXXX";
  int descriptor = mkdir(LOGINS, 0755) == 0 || errno == EEXIST ? mkstemp(draft) : -1;
  FILE *file = descriptor < 0 ? NULL : fdopen(descriptor, "w");
  if (file == NULL) return false;
  print_variable(file, "DATABASE_URL");
  print_variable(file, "DATABASE_CA_FILE");
  if (fclose(file) == 0 && rename(draft, path) == 0) return true;
  int error = errno;
  unlink(draft);
  errno = error;
  return false;
}

bool write_login(const char *unit) {
  char path[PATH_MAX];
  snprintf(path, sizeof path, LOGINS "/%s", plain_name(unit));
  if (has_login() ? replace_file(path) : access(path, F_OK) != 0 || unlink(path) == 0) return true;
  fprintf(stderr, "cannot update DATABASE_URL of %s in %s: %s\n", unit, path, strerror(errno));
  return false;
}
