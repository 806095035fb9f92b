/*
 * The resident process is `PROGRAM --resident`, with a listening socket as its standard input.
 *
 * A call is the action, the working directory and each NAME=VALUE of the environment, every one ended by a
 * zero byte, and then another zero byte. The answer is the action's output. In it, a zero byte comes before
 * the exit code, which ends the answer, or before 255, a heartbeat. That is due before the action begins,
 * and then every second.
 */
#define _GNU_SOURCE
#include "resident.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include "../common/base.h"

enum { HEARTBEAT = 255, NOT_BEGUN = -1, LOST = -2 };

/* Seconds of silence. Work that would be lost, such as a clone, gets more than a question. */
enum { PATIENCE = 5, WORK_PATIENCE = 30 };

static struct sockaddr_un address = {.sun_family = AF_UNIX};
static socklen_t address_length;
static int tether[2] = {-1, -1};

static const char *variable(const char *name) {
  const char *value = getenv(name);
  return value == NULL ? "" : value;
}

/* An abstract name needs no disk. With KOI_GUARD in it, each daemon has its own resident process, which has
   that daemon's cgroup and limits. */
static void name_socket(const char *key, const char *program) {
  const char *parts[] = {key, program, variable("KOI_GUARD"), variable("KOI_GROUP")};
  unsigned long long hash = 0xcbf29ce484222325; /* FNV-1a */
  for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
    for (size_t at = 0, length = strlen(parts[i]); at <= length; at++) {
      hash = (hash ^ (unsigned char) parts[i][at]) * 0x100000001b3;
    }
  }
  int length = snprintf(address.sun_path + 1, 64, "koi-resident-%u-%016llx", (unsigned) geteuid(), hash);
  address_length = (socklen_t) (offsetof(struct sockaddr_un, sun_path) + 1 + (size_t) length);
}

/* Any user can take an abstract name, and a call has secrets, so the listener must be of our own user. */
static int connect_to_resident(pid_t *resident) {
  int connection = must(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0), "make a socket");
  struct timeval limit = {.tv_sec = PATIENCE};
  struct ucred peer = {0};
  socklen_t size = sizeof peer;
  /* It must not wait for a listener whose queue is full. */
  if (fcntl(connection, F_SETFL, O_NONBLOCK) == 0 &&
      connect(connection, (struct sockaddr *) &address, address_length) == 0 &&
      getsockopt(connection, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.uid == geteuid() &&
      peer.pid > 1 && fcntl(connection, F_SETFL, 0) == 0 &&
      setsockopt(connection, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0) {
    *resident = peer.pid;
    return connection;
  }
  close(connection);
  return -1;
}

/* It listens itself, so that callers learn its pid. If another one was faster, it ends. */
static _Noreturn void become_resident(char *program) {
  if (setsid() < 0 || chdir("/") != 0) _exit(1);
  int listener = socket(AF_UNIX, SOCK_STREAM, 0), nothing = open("/dev/null", O_WRONLY);
  if (listener < 0 || nothing < 0 || bind(listener, (struct sockaddr *) &address, address_length) != 0 ||
      listen(listener, 16) != 0 || dup2(listener, 0) < 0 || dup2(nothing, 1) < 0 || dup2(nothing, 2) < 0 ||
      syscall(SYS_close_range, 3u, ~0u, 0u) != 0) {
    _exit(1);
  }
  execv(program, (char *[]){program, "--resident", NULL});
  _exit(127);
}

/* Returns when it listens, or has given up. */
static void start_resident(char *program) {
  int ready[2];
  char none;
  must(pipe2(ready, O_CLOEXEC), "make a pipe");
  if (fork() == 0) become_resident(program);
  close(ready[1]);
  must((int) read(ready[0], &none, 1), "wait for the resident process");
  close(ready[0]);
}

/* One in an epoch's tree would end with the epoch, and a cut would spare one in the guards' tree. */
static bool is_in_base_tree(void) {
  const char *tree = strrchr(variable("KOI_TREE"), '/');
  return tree == NULL || strcmp(tree, "/base") == 0 || strcmp(tree, "/shared") == 0;
}

/* When this process ends, one end of the pipe is closed first, and the kernel signals the owner of the other.
   So whatever kills the script kills the resident's process group, even a frozen one, before koi sees it.
   Returns false if the resident has ended, as when another of its callers was just killed. */
static bool tie(pid_t resident) {
  must(pipe2(tether, O_CLOEXEC), "make a pipe");
  for (int end = 0; end < 2; end++) {
    int owned = fcntl(tether[end], F_SETOWN, -resident);
    if (owned < 0 && errno == ESRCH) return false;
    must(owned, "tie the resident process to its caller");
    must(fcntl(tether[end], F_SETSIG, SIGKILL), "tie the resident process to its caller");
    must(fcntl(tether[end], F_SETFL, O_ASYNC), "tie the resident process to its caller");
  }
  return true;
}

static void untie(void) {
  for (int end = 0; end < 2 && tether[end] >= 0; end++) {
    must(fcntl(tether[end], F_SETFL, 0), "release the resident process");
  }
}

static bool send_call(int connection, const char *action) {
  char folder[PATH_MAX], *call = NULL;
  size_t length = 0;
  FILE *text = open_memstream(&call, &length);
  if (text == NULL || getcwd(folder, sizeof folder) == NULL) die("prepare the call");
  fprintf(text, "%s%c%s%c", action, 0, folder, 0);
  for (char **each = environ; *each != NULL; each++) {
    if (**each != 0) fprintf(text, "%s%c", *each, 0);
  }
  fputc(0, text);
  must(fclose(text), "prepare the call");
  bool sent = send(connection, call, length, MSG_NOSIGNAL) == (ssize_t) length;
  free(call);
  return sent;
}

/* It counts short waits, so that a pause of the whole machine is not taken for silence. */
static bool hears_within(int connection, int seconds) {
  for (int waits = 0; waits < seconds * 2; waits++) {
    if (poll(&(struct pollfd){.fd = connection, .events = POLLIN}, 1, 500) > 0) return true;
  }
  return false;
}

static int relay_answer(int connection, int patience) {
  bool begun = false, escaped = false;
  while (hears_within(connection, begun ? patience : PATIENCE)) {
    unsigned char bytes[4096];
    ssize_t count = read(connection, bytes, sizeof bytes);
    if (count <= 0) break;
    begun = true;
    for (ssize_t i = 0; i < count; i++) {
      if (escaped && bytes[i] != HEARTBEAT) return bytes[i];
      if (!escaped && bytes[i] != 0) putchar(bytes[i]);
      escaped = !escaped && bytes[i] == 0;
    }
    fflush(stdout);
  }
  return begun ? LOST : NOT_BEGUN;
}

int call_resident(const char *key, char *program, char *action) {
  bool is_position = strcmp(action, "position") == 0;
  bool is_question = is_position || strcmp(action, "status") == 0;
  pid_t resident = 0;
  name_socket(key, program);
  int connection = connect_to_resident(&resident);
  if (connection < 0 && is_in_base_tree()) {
    start_resident(program);
    connection = connect_to_resident(&resident);
  }
  if (connection >= 0) {
    /* koi kills a monitoring call whenever a failover begins. It changes nothing. */
    bool lives = (is_position && strcmp(variable("KOI_POSITION"), "monitor") == 0) || tie(resident);
    int patience = is_question ? PATIENCE : WORK_PATIENCE;
    int code = lives && send_call(connection, action) ? relay_answer(connection, patience) : NOT_BEGUN;
    if (code < 0) kill(-resident, SIGKILL);
    untie();
    close(connection);
    if (code >= 0) return code;
    if (code == LOST && !is_question) {
      fprintf(stderr, "The driver (pid %d) has ended or stopped answering.\n", (int) resident);
      raise(SIGKILL);
    }
  }
  execv(program, (char *[]){program, action, NULL});
  fprintf(stderr, "Cannot run %s: %s\n", program, strerror(errno));
  return 127;
}
