/*
 * Type ocf: a resource agent. Argument: the agent's path. The daemon sets its parameters as variables.
 */
#define _GNU_SOURCE
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../common/base.h"
#include "types.h"

static const struct meaning { int code, state; const char *text; } MEANINGS[] = {
    {0, STATE_RUNNING, "OCF_SUCCESS"},
    {1, STATE_FAILED, "OCF_ERR_GENERIC"},
    {2, STATE_UNAVAILABLE, "OCF_ERR_ARGS: a parameter is not valid on this node"},
    {3, STATE_FAILED, "OCF_ERR_UNIMPLEMENTED: the agent lacks this action"},
    {4, STATE_FAILED, "OCF_ERR_PERM: insufficient privileges"},
    {5, STATE_UNAVAILABLE, "OCF_ERR_INSTALLED: software that it needs is missing"},
    {6, STATE_UNAVAILABLE, "OCF_ERR_CONFIGURED: its params are not valid"},
    {7, STATE_STOPPED, "OCF_NOT_RUNNING"},
    {8, STATE_PROMOTED, "OCF_RUNNING_PROMOTED"},
    {9, STATE_FAILED_PROMOTED, "OCF_FAILED_PROMOTED"},
    {126, NOT_RUN, NULL},
    {NOT_RUN, NOT_RUN, NULL},
    {190, STATE_RUNNING, "OCF_DEGRADED: it runs, and may fail soon"},
    {191, STATE_PROMOTED, "OCF_DEGRADED_PROMOTED: it is promoted, and may fail soon"},
};

static struct meaning meaning_of(int code) {
  for (size_t i = 0; i < sizeof MEANINGS / sizeof *MEANINGS; i++) {
    if (MEANINGS[i].code == code) return MEANINGS[i];
  }
  return (struct meaning){code, STATE_FAILED, "not an OCF exit code"};
}

static void set_millis(const char *name, uint64_t millis) {
  char text[24];
  snprintf(text, sizeof text, "%" PRIu64, millis);
  must(setenv(name, text, 1), "set a variable");
}

int control_agent(const struct request *r) {
  bool monitor = strcmp(r->verb, "monitor") == 0, probe = strcmp(r->verb, "probe") == 0;
  char action[16];
  snprintf(action, sizeof action, "%s", probe ? "monitor" : r->verb);
  set_millis("OCF_RESKEY_CRM_meta_timeout", r->timeout / MILLI);
  /* By an interval of 0 an agent knows a probe, in which a stopped resource may lack its files. */
  if (!monitor) set_millis("OCF_RESKEY_CRM_meta_interval", 0);
  int code = run_as(r->user, (char *[]){r->arguments[0], action, NULL});
  struct meaning meaning = meaning_of(code);
  bool usual = code == 0 || (probe && code == 7) || ((probe || monitor) && code == 8);
  if (!usual && meaning.text != NULL) {
    fprintf(stderr, "`%s` exited with %d (%s)\n", action, code, meaning.text);
  }
  if (monitor || probe) return meaning.state;
  if (code == 0 || code == 190 || code == 191) return 0;
  if (code == 7 && (strcmp(action, "stop") == 0 || strcmp(action, "demote") == 0)) return 0;
  return meaning.state == NOT_RUN || code < 10 ? code : STATE_FAILED;
}
