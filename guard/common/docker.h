/*
 * Finds and ends Docker's containers without an answer from Docker: by its files, and by their cgroups.
 */
#ifndef KOI_COMMON_DOCKER_H
#define KOI_COMMON_DOCKER_H

#include <linux/limits.h>

#include "base.h"

#define DOCKER_LEFTOVER "docker/"

enum { CONTAINER_ID_LENGTH = 64 };

struct container {
  char id[CONTAINER_ID_LENGTH + 1], name[128];
  char restart[32]; /* its restart policy; empty if it has none */
  bool runs;
};

struct containers {
  size_t count;
  struct container *items; /* for free(3) */
};

/* The container of this name, and those of the Compose project of this name. */
struct containers find_containers(const char *name);

/* Whether a daemon runs whose containers can be found. */
bool is_docker_running(void);

/* Whether only the daemon's command line names its data folder. `expected` is then where koi would look
   after the daemon has died. */
bool has_moved_data_root(char expected[static PATH_MAX]);

/* Kills them, and returns 0 once Docker has said that it does not start them. It waits while Docker hangs. */
int remove_containers(const char *name);

#endif
