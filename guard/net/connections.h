/*
 * `koi-guard connections`: lists the TCP connections of virtual IPs for the daemon, and resets those that an
 * earlier master had (README).
 */
#ifndef KOI_NET_CONNECTIONS_H
#define KOI_NET_CONNECTIONS_H

/* Serves the requests on standard input until that is closed. */
int serve_connections(void);

#endif
