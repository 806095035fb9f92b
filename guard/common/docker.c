#define _GNU_SOURCE
#include "docker.h"

#include <dirent.h>
#include <errno.h>
#include <linux/limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "trees.h"

enum { MAX_DEPTH = 16, POLL_MILLIS = 20, HANG_MILLIS = 500, SETTLE_MILLIS = 200, MAX_SLOW_ROUNDS = 3 };

/* Docker's usual packages, and Ubuntu's snap. Both listen on the same socket. */
enum { PACKAGE, SNAP, INSTALLATIONS };
static const struct { const char *pid_file, *settings, *data_root; } PATHS[INSTALLATIONS] = {
    {"/run/docker.pid", "/etc/docker/daemon.json", "/var/lib/docker"},
    {"/run/snap.docker/docker.pid", "/var/snap/docker/current/config/daemon.json",
        "/var/snap/docker/common/var-lib-docker"},
};

static bool join(char path[static PATH_MAX], const char *folder, const char *name) {
  return snprintf(path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX;
}

/* The whole file, for free(3); NULL if it cannot be read. */
static char *read_file(const char *folder, const char *name) {
  char path[PATH_MAX], *text = NULL;
  size_t size = 0;
  FILE *file = join(path, folder, name) ? fopen(path, "re") : NULL;
  if (file == NULL) return NULL;
  if (getdelim(&text, &size, 0, file) < 0) free(text), text = NULL;
  fclose(file);
  return text;
}

/* Copies the JSON string after `key`, if there is one. A key cannot match inside a string, where Docker
   escapes its quotes. */
static void copy_value(const char *json, const char *key, char *value, size_t size) {
  const char *at = json == NULL ? NULL : strstr(json, key);
  if (at == NULL) return;
  at += strlen(key);
  at += strspn(at, ": \t\r\n");
  if (*at == '"') snprintf(value, size, "%.*s", (int) strcspn(at + 1, "\""), at + 1);
}

/* dockerd's pid; 0 if it does not run. */
static pid_t find_daemon(int installation) {
  char text[32];
  struct process p;
  read_text(PATHS[installation].pid_file, text, sizeof text);
  pid_t pid = (pid_t) strtol(text, NULL, 10);
  return pid > 0 && read_process(pid, &p) == 1 && p.lives && strcmp(p.name, "dockerd") == 0 ? pid : 0;
}

/* Copies the value of an option of the running dockerd, if it has that. */
static void copy_option(pid_t daemon, const char *option, char value[static PATH_MAX]) {
  char path[32], line[4096];
  snprintf(path, sizeof path, "/proc/%d/cmdline", (int) daemon);
  size_t length = read_text(path, line, sizeof line), skip = strlen(option) + 1;
  for (const char *word = line; word + skip < line + length; word += strlen(word) + 1) {
    /* after `=`, or the next word */
    if (strncmp(word, option, skip - 1) == 0) snprintf(value, PATH_MAX, "%s", word + skip);
  }
}

/* With 0 for the daemon, it is what the files alone say. */
static void find_data_root(int installation, pid_t daemon, char root[static PATH_MAX]) {
  char file[PATH_MAX];
  strcpy(file, PATHS[installation].settings);
  copy_option(daemon, "--config-file", file);
  char *settings = read_file("", file);
  strcpy(root, PATHS[installation].data_root);
  copy_value(settings, "\"data-root\"", root, PATH_MAX);
  free(settings);
  copy_option(daemon, "--data-root", root);
}

bool has_moved_data_root(char expected[static PATH_MAX]) {
  for (int installation = 0; installation < INSTALLATIONS; installation++) {
    char actual[PATH_MAX];
    struct stat one, other;
    find_data_root(installation, find_daemon(installation), actual);
    find_data_root(installation, 0, expected);
    if (stat(actual, &one) != 0) continue;
    if (stat(expected, &other) != 0 || one.st_dev != other.st_dev || one.st_ino != other.st_ino) return true;
  }
  return false;
}

bool is_docker_running(void) { return find_daemon(PACKAGE) != 0 || find_daemon(SNAP) != 0; }

/* Returns whether it or one below it has a process. */
static bool visit_cgroup(const char *cgroup, bool kills, int depth) {
  char path[PATH_MAX], *pids = read_file(cgroup, "cgroup.procs");
  bool populated = pids != NULL;
  if (kills && join(path, cgroup, "cgroup.kill")) write_text(path, "1");
  /* Linux before 5.14 and cgroup v1 lack that file. */
  for (char *next = pids; kills && next != NULL && *next >= '1' && *next <= '9'; next += *next == '\n') {
    kill((pid_t) strtol(next, &next, 10), SIGKILL);
  }
  free(pids);
  DIR *folder = depth < MAX_DEPTH ? opendir(cgroup) : NULL;
  if (folder == NULL) return populated;
  for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
    if (entry->d_type != DT_DIR || entry->d_name[0] == '.' || !join(path, cgroup, entry->d_name)) continue;
    populated |= visit_cgroup(path, kills, depth + 1);
  }
  closedir(folder);
  return populated;
}

/* With either cgroup driver and any parent, the name of a container's cgroup has its id. */
static void search_cgroups(const char *parent, const struct containers *all, bool kills, int depth) {
  char path[PATH_MAX];
  DIR *folder = depth < MAX_DEPTH ? opendir(parent) : NULL;
  if (folder == NULL) return;
  for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
    if (entry->d_type != DT_DIR || entry->d_name[0] == '.' || !join(path, parent, entry->d_name)) continue;
    size_t i = 0;
    while (i < all->count && strstr(entry->d_name, all->items[i].id) == NULL) i++;
    if (i < all->count) all->items[i].runs |= visit_cgroup(path, kills, 0);
    else search_cgroups(path, all, kills, depth + 1);
  }
  closedir(folder);
}

static bool read_container(const char *folder, const char *wanted, struct container *found) {
  char project[128] = "", *config = read_file(folder, "config.v2.json");
  const char *name = config == NULL ? NULL : strstr(config, "\"Name\":\"/");
  name = name == NULL ? "" : strchr(name, '/') + 1;
  snprintf(found->name, sizeof found->name, "%.*s", (int) strcspn(name, "\""), name);
  /* An image that Compose has built passes the project's label on to any container, but not this one. */
  if (config != NULL && strstr(config, "\"com.docker.compose.config-hash\"") != NULL) {
    copy_value(config, "\"com.docker.compose.project\"", project, sizeof project);
  }
  free(config);
  if (strcmp(found->name, wanted) != 0 && strcmp(project, wanted) != 0) return false;
  char *host = read_file(folder, "hostconfig.json");
  copy_value(host, "\"RestartPolicy\":{\"Name\"", found->restart, sizeof found->restart);
  free(host);
  if (strcmp(found->restart, "no") == 0) found->restart[0] = 0;
  return true;
}

static void add_containers(const char *root, const char *name, struct containers *all) {
  char parent[PATH_MAX], path[PATH_MAX];
  DIR *folder = join(parent, root, "containers") ? opendir(parent) : NULL;
  if (folder == NULL && errno != ENOENT) die("read Docker's containers");
  if (folder == NULL) return;
  for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
    struct container found = {0};
    if (strlen(entry->d_name) != CONTAINER_ID_LENGTH || !join(path, parent, entry->d_name)) continue;
    if (!read_container(path, name, &found)) continue;
    memcpy(found.id, entry->d_name, CONTAINER_ID_LENGTH);
    struct container *more = reallocarray(all->items, all->count + 1, sizeof found);
    if (more == NULL) die("list Docker's containers");
    all->items = more;
    all->items[all->count++] = found;
  }
  closedir(folder);
}

static void add_installation(int installation, const char *name, struct containers *all) {
  char root[PATH_MAX], path[PATH_MAX];
  find_data_root(installation, find_daemon(installation), root);
  add_containers(root, name, all);
  DIR *folder = opendir(root); /* With userns-remap, the data is in a folder named UID.GID. */
  for (const struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
    bool is_remapped = entry->d_name[0] != '.' && entry->d_name[strspn(entry->d_name, "0123456789.")] == 0;
    if (is_remapped && join(path, root, entry->d_name)) add_containers(path, name, all);
  }
  if (folder != NULL) closedir(folder);
}

static struct containers visit_containers(const char *name, bool kills) {
  struct containers all = {0};
  /* While only one daemon runs, the other's folder may be left from a former installation. */
  for (int each = 0; each < INSTALLATIONS; each++) {
    if (kills || find_daemon(each) != 0 || !is_docker_running()) add_installation(each, name, &all);
  }
  if (all.count > 0) search_cgroups(cgroup_hierarchy(), &all, kills, 0);
  return all;
}

struct containers find_containers(const char *name) { return visit_containers(name, false); }

/* Returns whether one of them had a process. */
static bool kill_containers(const char *name) {
  struct containers all = visit_containers(name, true);
  bool runs = false;
  for (size_t i = 0; i < all.count; i++) runs |= all.items[i].runs;
  free(all.items);
  return runs;
}

/* Sends a request, and goes on killing until Docker answers or has ended. What it answers does not matter,
   because the cgroups tell what runs. A connection to a Docker that does not run would start it. */
static void ask_docker(const char *request, const char *name) {
  const struct sockaddr_un address = {AF_UNIX, "/run/docker.sock"};
  uint64_t complain_at = read_clock(CLOCK_MONOTONIC) + HANG_MILLIS * MILLI;
  int connection = must(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), "make a socket");
  struct pollfd answer = {-1, POLLIN, 0};
  while (is_docker_running()) {
    if (answer.fd < 0 && connect(connection, (const struct sockaddr *) &address, sizeof address) == 0) {
      answer.fd = connection;
      if (send(connection, request, strlen(request), MSG_NOSIGNAL) < 0) break;
    } else if (answer.fd < 0 && errno != EAGAIN) {
      break; /* it listens elsewhere */
    }
    if (poll(&answer, 1, POLL_MILLIS) > 0) break;
    if (!kill_containers(name) && read_clock(CLOCK_MONOTONIC) > complain_at) {
      fprintf(stderr, "no container of %s runs, but Docker does not answer and may still start one\n", name);
      complain_at = UINT64_MAX;
    }
  }
  close(connection);
}

/* A stop waits for a start that has begun, and keeps a restart policy from acting. */
static void stop_through_docker(const char *name) {
  char request[160];
  ask_docker("GET /_ping HTTP/1.0\r\n\r\n", name);
  struct containers all = find_containers(name);
  for (size_t i = 0; i < all.count; i++) {
    snprintf(request, sizeof request, "POST /containers/%s/stop?t=0 HTTP/1.0\r\n\r\n", all.items[i].id);
    ask_docker(request, name);
  }
  free(all.items);
}

int remove_containers(const char *name) {
  kill_containers(name);
  for (int slow_rounds = 0;;) {
    uint64_t begun = read_clock(CLOCK_MONOTONIC);
    stop_through_docker(name);
    /* A Docker that hung takes the requests that have waited in any order, so a start may follow ours. */
    bool hung = read_clock(CLOCK_MONOTONIC) > begun + HANG_MILLIS * MILLI && ++slow_rounds <= MAX_SLOW_ROUNDS;
    if (!kill_containers(name) && !hung) return 0;
    poll(NULL, 0, hung ? SETTLE_MILLIS : POLL_MILLIS);
  }
}
