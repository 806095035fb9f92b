/*
 * `koi-guard vip VERB ...`: the actions of a service of type vip (README).
 */
#ifndef KOI_NET_VIP_H
#define KOI_NET_VIP_H

/* Both return the exit code; the reason for a failure goes to standard error. `count` is at least 1. */
int run_vip(const char *verb, int count, char **arguments);
int remove_vip_leftovers(int count, char **names);

#endif
