#define _GNU_SOURCE
#include "board.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

struct board *board;

char run_dir[PATH_MAX];
const char *run_argument;
int me = -1;

void (*during_work)(uint64_t boot);

void beat(void) {
  if (during_work != NULL) during_work(board->guards[me].beat = read_clock(CLOCK_BOOTTIME));
}

bool is_name(const char *text, size_t size) {
  size_t length = strnlen(text, size);
  return length > 0 && length < size && text[0] != '.' && memchr(text, '/', length) == NULL;
}

const char *map_board(void) {
  char path[PATH_MAX + 8];
  snprintf(path, sizeof path, "%s/cells", run_dir);
  int file = open(path, O_RDWR | O_CLOEXEC);
  struct stat s;
  if (file < 0 || fstat(file, &s) != 0) return "open the cells";
  errno = EINVAL;
  void *p = s.st_size != sizeof *board ? MAP_FAILED
      : mmap(NULL, sizeof *board, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, file, 0);
  close(file);
  if (p == MAP_FAILED) return "map the cells";
  board = p;
  bool sound = memcmp(board->magic, "KOICELL1", 8) == 0 && is_name(board->node, sizeof board->node);
  if (!sound) return munmap(p, sizeof *board), board = NULL, "understand the cells";
  return NULL;
}

const char *open_board(void) {
  if (board != NULL) return NULL;
  const char *trouble = map_board();
  if (trouble == NULL && me < 0) board->launcher = (uint64_t) getpid();
  return trouble;
}
