#define _GNU_SOURCE
#include "base.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

_Noreturn void die(const char *what) {
  fprintf(stderr, "koi-guard: cannot %s: %s\n", what, strerror(errno));
  exit(1);
}

int must(int result, const char *what) {
  if (result < 0) die(what);
  return result;
}

void *memory(size_t size) {
  void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  return p == MAP_FAILED ? NULL : p;
}

void *new_array(size_t count, size_t size) {
  void *array = calloc(count + 1, size);
  if (array == NULL) die("allocate memory");
  return array;
}

uint32_t number(const void *big_endian) {
  uint32_t n;
  memcpy(&n, big_endian, 4);
  return be32toh(n);
}

uint64_t long_number(const void *big_endian) {
  return (uint64_t) number(big_endian) << 32 | number((const char *) big_endian + 4);
}

bool write_text(const char *path, const char *text) {
  int file = open(path, O_WRONLY | O_CLOEXEC);
  bool written = file >= 0 && write(file, text, strlen(text)) == (ssize_t) strlen(text);
  int error = errno;
  if (file >= 0) close(file);
  errno = error;
  return written;
}

size_t read_text(const char *path, char *text, size_t size) {
  int file = open(path, O_RDONLY | O_CLOEXEC);
  ssize_t n = file < 0 ? 0 : read(file, text, size - 1);
  size_t length = n > 0 ? (size_t) n : 0;
  if (file >= 0) close(file);
  text[length] = 0;
  return length;
}

uint64_t read_clock(clockid_t id) {
  struct timespec t;
  must(clock_gettime(id, &t), "read the clock");
  return (uint64_t) t.tv_sec * SECOND + (uint64_t) t.tv_nsec;
}

struct moment now(void) {
  return (struct moment){read_clock(CLOCK_BOOTTIME), read_clock(CLOCK_MONOTONIC_RAW)};
}

uint64_t since(struct moment then, struct moment t) {
  uint64_t boot = t.boot > then.boot ? t.boot - then.boot : 0, raw = t.raw > then.raw ? t.raw - then.raw : 0;
  return boot > raw ? boot : raw;
}
