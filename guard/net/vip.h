/*
 * `koi-guard vip VERB ADDRESS[/PREFIX] [INTERFACE]`: the actions of a service of type vip (README).
 */
#ifndef KOI_NET_VIP_H
#define KOI_NET_VIP_H

/* `interface` may be NULL. Returns the exit code; the reason for a failure goes to standard error. */
int run_vip(const char *verb, const char *address, const char *interface);

#endif
