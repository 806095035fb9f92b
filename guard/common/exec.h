/*
 * Executes a script, for the launcher and the guards: one without `#!` runs under sh, and a file that cannot
 * run is refused with its cause.
 */
#ifndef KOI_COMMON_EXEC_H
#define KOI_COMMON_EXEC_H

enum {
  WORDS = 1024,     /* arguments and variables of one launch */
  FIRST_LINE = 256, /* bytes of a `#!` line that the kernel reads */
};

/* Returns only on failure: the words that follow "cannot", with the cause in errno. */
const char *exec_script(char **arguments);

#endif
