/*
 * The talk with the daemon, of launcher and guards: frames on standard input and output (README).
 */
#ifndef KOI_COMMON_FRAMES_H
#define KOI_COMMON_FRAMES_H

#include <poll.h>
#include "base.h"

enum {
  HEADER = 16,        /* of a frame: kind, three zero bytes, length (32 bits), id (64), big endian */
  ANSWER = 16 * 1024, /* no request is read while there is less room than its answer may need */
  KILL_LOOKS = 100,   /* of a kill, 2 ms apart; what is left then hangs in the kernel */
  DYING = 10,         /* of these, what a process takes to die */
};
extern size_t out_length;
extern bool in_closed; /* the daemon is gone, or closed its end */
extern bool waiting;   /* a request is held back */
extern int kill_looks; /* the launcher's, left; 0: no kill is under way */
extern bool keeps_descriptors; /* set before `begin`: those above 2 are not closed */
extern int null_device;

size_t room(void);
void put(char kind, uint64_t id, const void *body, size_t length);
void flush(void);

/* Requests wait while the daemon does not read, and after a kill for what a process takes to die: a survey
   would find it alive. One that hangs in the kernel must not hold up the rest. */
bool may_serve(void);

/* After one that makes no sense the daemon counts as gone; our silence tells it so. */
void serve(bool (*serve_one)(char, uint64_t, unsigned char *, size_t));

void hear(const struct pollfd *polled);
void drain(const struct pollfd *polled);

/* The first three of what is polled. */
void await_all(struct pollfd *polls, int signals);

int begin(const char *folder);

#endif
