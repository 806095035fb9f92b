# shellcheck shell=sh
# A JVM decodes arguments and file names by the locale. It takes them for ASCII in the locale C, and also if
# the locale of any one category is not installed.

# C.UTF-8 differs from C in nothing else, so scripts get it too.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
  C | POSIX) export LC_CTYPE=C.UTF-8 ${LC_ALL:+LC_ALL=C.UTF-8} ;;
esac
# Only a locale whose name does not say UTF-8 costs a process. If it is installed, the JVM keeps it.
case ${LC_ALL:-${LC_CTYPE:-$LANG}} in
  *[Uu][Tt][Ff]-8* | *[Uu][Tt][Ff]8*) koi_charmap=UTF-8 ;;
  *) koi_charmap=$(locale charmap 2>&1) || koi_charmap=UTF-8 ;;
esac
# Otherwise the JVM runs in C.UTF-8, and gives scripts the user's LC_ALL back (UserLocale.java).
unset KOI_USER_LC_ALL
case $koi_charmap in
  UTF-8 | ANSI_X3.4-1968 | *locale:*)
    if [ -d /usr/lib/locale/C.utf8 ] || [ -d /usr/lib/locale/C.UTF-8 ]; then
      export KOI_USER_LC_ALL="${LC_ALL+=$LC_ALL}" LC_ALL=C.UTF-8
    fi
    ;;
esac
