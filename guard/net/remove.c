#define _GNU_SOURCE
#include "remove.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/base.h"
#include "../common/docker.h"
#include "address.h"
#include "unit.h"
#include "unmount.h"
#include "vip.h"
#include "vip_config.h"

int remove_leftovers(int count, char **names) {
  if (count > 1 || is_vip_leftover(names[0])) return remove_vip_leftovers(count, names);
  const char *what = names[0];
  struct ip ip;
  size_t failed;
  const char *cut = getenv("KOI_CUT_MS");
  if (what[0] == '/') return remove_mounts(what, cut != NULL) ? 0 : 1;
  size_t prefix = strlen(DOCKER_LEFTOVER);
  if (strncmp(what, DOCKER_LEFTOVER, prefix) == 0) return remove_containers(what + prefix);
  if (!parse_ip(what, &ip)) return remove_unit(what, cut != NULL, cut ? strtoull(cut, NULL, 10) * MILLI : 0);
  if (remove_addresses(&ip, 1, false, &failed)) return 0;
  fprintf(stderr, "cannot remove %s: %s\n", what, strerror(errno));
  return 1;
}
