#define _GNU_SOURCE
#include "vip_record.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "report.h"

/* False: neither the launcher nor a guard has started this process. */
static bool path_of(const struct ip *ip, char path[PATH_MAX]) {
  const char *folder = getenv("KOI_VIP_RECORDS");
  char name[INET6_ADDRSTRLEN];
  return folder != NULL && inet_ntop(ip->family, ip->bytes, name, sizeof name) != NULL
      && snprintf(path, PATH_MAX, "%s/vip.%s", folder, name) < PATH_MAX;
}

/* 0: the service is not meant to be promoted. */
static unsigned long long promoted_epoch(void) {
  const char *promoted = getenv("KOI_IS_PROMOTED"), *epoch = getenv("KOI_EPOCH");
  return promoted == NULL || strcmp(promoted, "1") != 0 || epoch == NULL ? 0 : strtoull(epoch, NULL, 10);
}

/* The epoch, then a line for each address and route: its link, and whether the node had its subnet there. */
void record_links(const struct vip *vip) {
  const struct vip_config *config = vip->config;
  char path[PATH_MAX];
  if (promoted_epoch() == 0 || !path_of(&config->addresses[0].ip, path)) return;
  FILE *file = fopen(path, "we");
  if (file != NULL) {
    fprintf(file, "%llu\n", promoted_epoch());
    for (size_t i = 0; i < config->address_count; i++) {
      int link = vip->placements[i].link.index;
      fprintf(file, "%d %d\n", link, is_in_own_subnet(vip, &config->addresses[i].ip, link));
    }
    for (size_t i = 0; i < config->route_count; i++) fprintf(file, "%d 0\n", vip->route_links[i].index);
    if (fclose(file) == 0) return;
  }
  report_errno(config->addresses[0].text, "record its interface in the run folder");
}

static enum recorded_links check_lines(const struct vip *vip, FILE *file) {
  const struct vip_config *config = vip->config;
  unsigned long long epoch;
  if (fscanf(file, "%llu", &epoch) != 1 || epoch != promoted_epoch()) return LINKS_LOST;
  enum recorded_links state = LINKS_READY;
  struct link link = {0};
  for (size_t i = 0; i < config->address_count + config->route_count; i++) {
    int index, had_subnet;
    if (fscanf(file, "%d %d", &index, &had_subnet) != 2) return LINKS_LOST;
    if (index != 0 && index != link.index && !read_link(index, &link)) return LINKS_LOST;
    if (index != 0 && !link.up) return LINKS_DOWN;
    if (had_subnet && i < config->address_count && !is_in_own_subnet(vip, &config->addresses[i].ip, index)) {
      state = LINKS_UNCONFIGURED;
    }
  }
  return state;
}

enum recorded_links check_recorded_links(const struct vip *vip) {
  char path[PATH_MAX];
  FILE *file = path_of(&vip->config->addresses[0].ip, path) ? fopen(path, "re") : NULL;
  if (file == NULL) return LINKS_LOST;
  enum recorded_links state = check_lines(vip, file);
  fclose(file);
  return state;
}

void forget_links(const struct vip_config *config) {
  char path[PATH_MAX];
  for (size_t i = 0; i < config->address_count; i++) {
    if (path_of(&config->addresses[i].ip, path)) unlink(path);
  }
}
