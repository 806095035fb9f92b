#define _GNU_SOURCE
#include "exec.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

#include "base.h"

struct first_line {
  char text[FIRST_LINE + 1]; /* without the line feed; empty if the file cannot be read */
  bool readable, binary, crlf;
};

static void read_first_line(const char *path, struct first_line *line) {
  int file = open(path, O_RDONLY | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
  ssize_t count = file < 0 ? -1 : read(file, line->text, FIRST_LINE);
  if (file >= 0) close(file);
  size_t length = count > 0 ? (size_t) count : 0;
  const char *end = memchr(line->text, '\n', length);
  if (end != NULL) length = (size_t) (end - line->text);
  line->text[length] = 0;
  line->readable = count >= 0;
  line->binary = strlen(line->text) < length || (length >= 4 && memcmp(line->text, "\177ELF", 4) == 0);
  line->crlf = !line->binary && end != NULL && length > 0 && line->text[length - 1] == '\r';
}

/* Whether the interpreter would start and then fail on the carriage return, as shells and a plain `env` do.
   Others accept it after an option (`perl -w`, `env -S`), so they are left to try. */
static bool rejects_crlf(const char *line) {
  static const char *const shells[] = {"sh", "ash", "bash", "dash", "ksh", "zsh"};
  if (strncmp(line, "#!", 2) != 0) return false;
  const char *name = line + 2 + strspn(line + 2, " \t"), *end = name + strcspn(name, " \t\r");
  const char *slash = memrchr(name, '/', (size_t) (end - name));
  if (slash != NULL) name = slash + 1;
  size_t length = (size_t) (end - name);
  if (length == 3 && memcmp(name, "env", 3) == 0) return end[strspn(end, " \t")] != '-';
  for (size_t i = 0; i < sizeof shells / sizeof *shells; i++) {
    if (strlen(shells[i]) == length && memcmp(name, shells[i], length) == 0) return true;
  }
  return false;
}

static void exec_under_sh(char **arguments) {
  static char *words[WORDS + 4] = {"/bin/sh", "--"};
  for (size_t i = 0; i <= WORDS && arguments[i] != NULL; i++) words[i + 2] = arguments[i];
  execv(words[0], words);
}

const char *exec_script(char **arguments) {
  static const char crlf[] = "execute it, because it has CRLF line endings (convert it with dos2unix)";
  struct first_line line;
  read_first_line(arguments[0], &line);
  if (line.crlf && rejects_crlf(line.text)) return errno = ENOEXEC, crlf;
  execv(arguments[0], arguments);
  int error = errno;
  bool exists = error == ENOENT && access(arguments[0], F_OK) == 0;
  errno = error;
  if (line.crlf && (exists || error == ENOEXEC)) return errno = ENOEXEC, crlf;
  if (exists) return "find the interpreter that its first line names";
  if (error != ENOEXEC || line.binary || !line.readable) return "execute it";
  if (strncmp(line.text, "\xef\xbb\xbf", 3) == 0) {
    return "execute it, because it starts with a byte order mark (remove it with dos2unix)";
  }
  bool names_interpreter = strncmp(line.text, "#!", 2) == 0 && line.text[2 + strspn(line.text + 2, " \t")];
  if (names_interpreter) return "execute the interpreter that its first line names";
  exec_under_sh(arguments);
  return "execute /bin/sh for it";
}
