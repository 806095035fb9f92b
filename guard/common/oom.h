/*
 * The rank of the daemon and the launcher for the OOM killer. The guards have their own (watch/loop.c).
 */
#ifndef KOI_COMMON_OOM_H
#define KOI_COMMON_OOM_H

/* Does nothing without CAP_SYS_RESOURCE, or if the administrator has chosen a rank. */
void protect_from_oom_killer(void);

/* For a child that becomes a script. Whatever its user, it may lower its rank again, as PostgreSQL does. */
void drop_oom_protection(void);

#endif
