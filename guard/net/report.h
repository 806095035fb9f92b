/*
 * Why a step of type vip or link failed: one line on standard error, which begins with what it is about.
 * Both functions return false.
 */
#ifndef KOI_NET_REPORT_H
#define KOI_NET_REPORT_H

#include <stdbool.h>

__attribute__((format(printf, 2, 3))) bool report(const char *subject, const char *format, ...);

/* "cannot ACTION", with the cause in errno. */
bool report_errno(const char *subject, const char *action);

/* The line that was reported last, shortened if it is very long. */
const char *last_report(void);

#endif
