#define _GNU_SOURCE
#include "flush.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int flush_paths(char **paths) {
  int code = 0;
  for (; *paths != NULL; paths++) {
    int file = open(*paths, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    if (file < 0 || fsync(file) != 0) {
      fprintf(stderr, "cannot flush %s: %s\n", *paths, strerror(errno));
      code = 1;
    }
    if (file >= 0) close(file);
  }
  return code;
}
