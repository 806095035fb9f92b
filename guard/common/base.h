/*
 * What all units use: fatal errors, big-endian numbers, small files and clocks.
 */
#ifndef KOI_COMMON_BASE_H
#define KOI_COMMON_BASE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { BUFFER = 256 * 1024 };
#define MILLI UINT64_C(1000000) /* in nanoseconds */
#define SECOND UINT64_C(1000000000)
struct moment { uint64_t boot, raw; };

_Noreturn void die(const char *what);
int must(int result, const char *what);
void *memory(size_t size);

/* A zeroed array for free(3), which may be empty. It ends the program if there is no memory. */
void *new_array(size_t count, size_t size);

uint32_t number(const void *big_endian);
uint64_t long_number(const void *big_endian);
bool write_text(const char *path, const char *text);

/* A small file, as those below /proc are, and a zero byte behind it. Its length; 0: empty, or unreadable. */
size_t read_text(const char *path, char *text, size_t size);

uint64_t read_clock(clockid_t id);
struct moment now(void);
uint64_t since(struct moment then, struct moment t);

#endif
