# shellcheck shell=sh
# In the locale C a JVM can name no file with an umlaut. C.UTF-8 differs in nothing else, for scripts neither.
case ${LC_ALL:-${LC_CTYPE:-${LANG:-C}}} in
  C | POSIX) export LC_CTYPE=C.UTF-8 ${LC_ALL:+LC_ALL=C.UTF-8} ;;
esac
