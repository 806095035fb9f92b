/*
 * Removes what outlives the processes of a service: an address, a mount, a unit of systemd. Neither `ip` nor
 * `umount` is asked: in a cut a few tenths of a second are all that there is.
 */
#ifndef KOI_NET_REMOVE_H
#define KOI_NET_REMOVE_H

/* 0: it is gone. In a cut, which KOI_CUT_MS announces, what keeps a unit or a disk in use is killed.
   Several names at once only if they are addresses and routes of type vip. */
int remove_leftovers(int count, char **names);

#endif
