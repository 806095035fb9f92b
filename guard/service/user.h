/*
 * Runs a service's programs as its user. No su and no PAM session, so they stay in their cgroup.
 */
#ifndef KOI_SERVICE_USER_H
#define KOI_SERVICE_USER_H

/* Takes the user's groups and ids, and sets HOME, USER and LOGNAME; "-" keeps the present user. Then each
   variable KOI_ENV_NAME becomes NAME: under its own name, LD_LIBRARY_PATH would have applied to us as root.
   On failure it prints the cause and exits with 126. */
void switch_user(const char *user);

/* Becomes the command, as this user and with normal priority. */
_Noreturn void exec_as(const char *user, char **command);

#endif
