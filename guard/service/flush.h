/*
 * `koi-guard flush`: what GNU's `sync FILE...` does. That of uutils waits for all file systems instead, and
 * reports no error.
 */
#ifndef KOI_SERVICE_FLUSH_H
#define KOI_SERVICE_FLUSH_H

/* Returns the exit code. */
int flush_paths(char **paths);

#endif
