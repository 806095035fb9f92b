/*
 * What the service types have in common. README.md, "Service types", describes the command line.
 */
#ifndef KOI_SERVICE_TYPES_H
#define KOI_SERVICE_TYPES_H

#include <stdint.h>
#include <sys/types.h>

/* What `monitor` and `probe` find. The daemon says which exit code each of them becomes. */
enum {
  STATE_FAILED = 1,
  STATE_PROMOTED = 90,
  STATE_RUNNING = 91,
  STATE_STOPPED = 92,
  STATE_UNAVAILABLE = 95,     /* it does not run, and cannot here: not installed, or not configured */
  STATE_FAILED_PROMOTED = 96, /* it has failed, and may still be promoted */
  NOT_RUN = 127,
};

struct request {
  const char *verb, *user;
  uint64_t timeout; /* nanoseconds */
  char **arguments; /* those of the type */
};

/* Each returns the exit code of the verb, or for `monitor` and `probe` a state. */
int control_scripts(const struct request *r);
int control_program(const struct request *r);
int control_unit(const struct request *r);
int control_unit_with_containers(const struct request *r);
int control_agent(const struct request *r);

/* koi-guard service restart-policies NAME...: fails if a container of Docker has one. */
int refuse_restart_policies(char **names);

/* Waits for a child: its exit code, or NOT_RUN if a signal ended it. */
int await_exit(pid_t child, const char *name);

/* Runs a command as a user, and waits for it in the same way. */
int run_as(const char *user, char **command);

/* koi-guard service VERB TIMEOUT USER CODES TYPE ARGUMENT... */
int adapt_service(int count, char **words);

/* The command that shows this service's output on this node. */
const char *logs_command(void);

/* For a check that has its answer: koi leaves that process, if any, running if a later one cannot run. */
void name_server(pid_t pid);

#endif
