#define _GNU_SOURCE
#include "container_clients.h"

#include <stdio.h>
#include <string.h>

/* These only relay to a container elsewhere. Killed, they would leave it running behind a stopped unit. */
static const char *const CONTAINER_CLIENTS[] = {"docker", "docker-compose", "podman", "nerdctl", "ctr"};

/* With `--cgroups=split`, as in a Quadlet, Podman keeps the container in the unit's cgroup. The last value
   counts. */
static bool keeps_container_in_unit(pid_t pid) {
  char path[32], line[16384];
  snprintf(path, sizeof path, "/proc/%d/cmdline", pid);
  size_t length = read_text(path, line, sizeof line);
  bool split = false;
  for (const char *word = line; word + 10 < line + length; word += strlen(word) + 1) {
    bool is_option = strncmp(word, "--cgroups", 9) == 0 && (word[9] == '=' || word[9] == 0);
    if (is_option) split = strcmp(word + 10, "split") == 0; /* after `=`, or the next word */
  }
  return split;
}

static bool is_client_name(const char *name) {
  for (size_t i = 0; i < sizeof CONTAINER_CLIENTS / sizeof *CONTAINER_CLIENTS; i++) {
    if (strcmp(name, CONTAINER_CLIENTS[i]) == 0) return true;
  }
  return false;
}

bool is_container_client(pid_t pid, const struct process *p) {
  return is_client_name(p->name) && !keeps_container_in_unit(pid);
}

static bool has_option(const char *line, const char *name, const char *value) {
  const char *option = strstr(line, name), *rest = option == NULL ? "" : option + strlen(name);
  return (*rest == '=' || *rest == ' ') && strncmp(rest + 1, value, strlen(value)) == 0;
}

/* Podman's health check runs in a unit of its own, and would restart the container there. */
bool runs_container_client(const char *command) {
  char line[16384], program[1024] = "";
  snprintf(line, sizeof line, "%.*s", (int) strcspn(command, "\n"), command);
  sscanf(line, "{ path=%1023s", program);
  const char *slash = strrchr(program, '/');
  bool stays = has_option(line, "--cgroups", "split") && !has_option(line, "--health-on-failure", "restart");
  return is_client_name(slash == NULL ? program : slash + 1) && !stays;
}
