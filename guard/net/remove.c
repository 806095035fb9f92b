#define _GNU_SOURCE
#include "remove.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/base.h"
#include "address.h"
#include "unit.h"
#include "unmount.h"
#include "vip.h"

int remove_leftover(const char *what) {
  struct ip ip;
  int prefix;
  if (strncmp(what, "vip:", 4) == 0 && parse_virtual_ip(what + 4, &ip, &prefix) == NULL) {
    return run_vip("demote", what + 4, NULL);
  }
  const char *cut = getenv("KOI_CUT_MS");
  if (what[0] == '/') return remove_mounts(what, cut != NULL) ? 0 : 1;
  if (!parse_ip(what, &ip)) return remove_unit(what, cut != NULL, cut ? strtoull(cut, NULL, 10) * MILLI : 0);
  if (remove_address(&ip, false)) return 0;
  fprintf(stderr, "cannot remove %s: %s\n", what, strerror(errno));
  return 1;
}
