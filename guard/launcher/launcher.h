/*
 * The launcher: begins the services' scripts, each in a session of its own, carries their output, and tells
 * how they end. Reading order: live (the loop), serve_launcher (requests), launch, pump, end_launch and tell
 * (a script's life), look (who is left of a session). Only tables can be full, and say so.
 */
#ifndef KOI_LAUNCHER_LAUNCHER_H
#define KOI_LAUNCHER_LAUNCHER_H

int live(const char *folder);

#endif
