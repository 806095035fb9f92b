/*
 * Adds to type systemd the containers that Docker runs for the unit. KOI_DOCKER has their names, with spaces.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/docker.h"
#include "types.h"

/* Reports their problems, and returns whether one of them runs. */
static bool check_containers(const char *name, bool expected) {
  struct containers all = find_containers(name);
  bool runs = false;
  for (size_t i = 0; i < all.count; i++) {
    const struct container *each = &all.items[i];
    runs |= each->runs;
    if (each->restart[0] == 0) continue;
    printf("KOI_PROBLEM [DOCKER_RESTART_POLICY] Docker may start the container %s without koi, because its"
        " restart policy is %s\n", each->name, each->restart);
    printf("KOI_ADVICE Run `docker update --restart=no %s` on that node, and remove the policy from the unit"
        " or the Compose file\n", each->name);
  }
  free(all.items);
  if (expected && !runs && !is_docker_running()) {
    printf("KOI_PROBLEM [DOCKER_CONTAINER_MISSING] The unit is active, but koi finds no Docker daemon, so it"
        " can neither see nor kill the containers of %s\n", name);
    printf("KOI_ADVICE Run Docker there as root, from a package or the snap, with its default pid file\n");
  } else if (expected && !runs) {
    printf("KOI_PROBLEM [DOCKER_CONTAINER_MISSING] The unit is active, but no container or Compose project"
        " named %s runs\n", name);
    printf("KOI_ADVICE Compare the service's leftover with `docker ps --all` on that node\n");
  }
  return runs;
}

int refuse_restart_policies(char **names) {
  int code = 0;
  for (char **name = names; *name != NULL; name++) {
    struct containers all = find_containers(*name);
    for (size_t i = 0; i < all.count; i++) {
      const struct container *each = &all.items[i];
      if (each->restart[0] == 0) continue;
      fprintf(stderr, "Docker would start the container %s without koi, because its restart policy is %s."
          " Remove that from the unit or the Compose file, and run `docker update --restart=no %s`\n",
          each->name, each->restart, each->name);
      code = 1;
    }
    free(all.items);
  }
  return code;
}

int control_unit_with_containers(const struct request *r) {
  int code = control_unit(r);
  const char *given = getenv("KOI_DOCKER");
  if (given == NULL || strcmp(r->verb, "start") == 0) return code;
  bool stops = strcmp(r->verb, "stop") == 0, monitors = strcmp(r->verb, "monitor") == 0;
  char names[16384], root[PATH_MAX], *rest = NULL;
  if (!stops && has_moved_data_root(root)) {
    printf("KOI_NOTICE [DOCKER_DATA_MOVED] Only the command line of dockerd names its data folder, so koi"
        " could not find the containers after a crash of dockerd\n");
    printf("KOI_ADVICE Bind-mount that folder on %s\n", root);
  }
  snprintf(names, sizeof names, "%s", given);
  for (const char *name = strtok_r(names, " ", &rest); name != NULL; name = strtok_r(NULL, " ", &rest)) {
    if (stops) {
      /* Only now can the unit's client no longer ask for a start. */
      if (code == 0) code = remove_containers(name);
    } else if (check_containers(name, monitors && code == STATE_RUNNING) && !monitors) {
      code = STATE_RUNNING;
    }
  }
  return code;
}
