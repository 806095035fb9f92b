/*
 * `koi-guard exec RUN_DIR GROUP EPOCH COMMAND...`, started by `koi exec`: joins the tree of a promoted epoch,
 * then becomes the command. It has only the caller's own privileges.
 *
 * The order is what makes it safe (SAFETY G2, R5). Whoever ends an epoch first stops saying that it is
 * promoted, then empties its tree. This first joins the tree, then asks. The cell alone would not do: it
 * stays armed during an orderly demotion, also after the daemon has found the tree empty.
 */
#ifndef KOI_SERVICE_LEASED_H
#define KOI_SERVICE_LEASED_H

int exec_under_lease(const char *folder, const char *group, const char *epoch, char **command);

#endif
