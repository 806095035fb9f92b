/*
 * koi-guard package VERB SCRIPT ...: runs the control script of a package, and turns its verbs and exit codes
 * into those of a service. The daemon and the guards both run it, so both mean the same by "stopped".
 */
#ifndef KOI_SERVICE_PACKAGE_H
#define KOI_SERVICE_PACKAGE_H

/* VERB SCRIPT, then for echo the names, else timeout, start_timeout, stop_timeout and pace in ms. */
int adapt_package(int count, char **words);

#endif
