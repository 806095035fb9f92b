/*
 * `koi-guard link VERB ...`: the actions of a service of type link (README).
 */
#ifndef KOI_NET_LINK_CHECK_H
#define KOI_NET_LINK_CHECK_H

/* Returns the exit code; the reason for a failure goes to standard error. `count` is at least 1. */
int run_link_check(const char *verb, int count, char **arguments);

#endif
