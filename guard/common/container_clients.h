/*
 * Recognises the programs that control a container outside their own cgroup.
 */
#ifndef KOI_COMMON_CONTAINER_CLIENTS_H
#define KOI_COMMON_CONTAINER_CLIENTS_H

#include "trees.h"

bool is_container_client(pid_t pid, const struct process *p);

/* The same for a command as `systemctl show` prints it, which ends at a line feed. */
bool runs_container_client(const char *command);

#endif
