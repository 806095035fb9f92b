# shellcheck shell=sh source-path=SCRIPTDIR disable=SC2034
# The paths that every script of the template needs, and the way to the driver. Sourcing changes nothing.

set -eu
umask 077
export LC_ALL=C # the tools' output is parsed

fail() {
  printf '%s\n' "$*" >&2
  exit 1
}

# fail_quoting WORDS ANSWER: everyone reads why a probe has failed, so a server's answer is only logged.
fail_quoting() {
  printf 'KOI_QUOTE %s\n' "$2" >&2
  fail "$1; koinode's log on $KOI_NODE has its answer"
}

if [ -L "$POSTGRES" ]; then POSTGRES=$(readlink -f "$POSTGRES"); fi
BIN=${POSTGRES%/*}
# Where the packages of Debian, PGDG and RHEL have their data. The last two have one unit that runs it.
PACKAGE_DATA='' RPM_UNIT=''
case $BIN in
  /usr/lib/postgresql/*/bin)
    version=${BIN#/usr/lib/postgresql/}
    PACKAGE_DATA=/var/lib/postgresql/${version%/bin}/main
    ;;
  /usr/pgsql-*/bin)
    version=${BIN#/usr/pgsql-}
    PACKAGE_DATA=/var/lib/pgsql/${version%/bin}/data RPM_UNIT=postgresql-${version%/bin}.service
    ;;
  *)
    if [ "$BIN" -ef /usr/bin ] && [ -d /var/lib/pgsql ]; then
      PACKAGE_DATA=/var/lib/pgsql/data RPM_UNIT=postgresql.service
    fi
    ;;
esac
GIVEN_DATA=${PGDATA:-}
[ -n "${PGDATA:=$PACKAGE_DATA}" ] ||
  fail "$POSTGRES is not from Debian, PGDG or RHEL, so there is no default data directory. Give data=FOLDER."
PGDATA=${PGDATA%/}
DEBIAN_CONFIG=/etc/postgresql/${PGDATA#/var/lib/postgresql/}
if [ -z "${CONFIG_DIR:-}" ] && [ -f "$DEBIAN_CONFIG/postgresql.conf" ]; then
  CONFIG_DIR=$DEBIAN_CONFIG
fi
if [ -L "$PGDATA" ]; then
  PGDATA=$(readlink -m "$PGDATA") # it is the directory that gets renamed, not the link
fi
: "${CONFIG_DIR:=$PGDATA}"

# What belongs to this node stays outside the data directory, which a clone or a rewind replaces.
STATE=$PGDATA.koi
if [ -d /var/log/postgresql ] && [ -w /var/log/postgresql ] && [ "$CONFIG_DIR" = "$DEBIAN_CONFIG" ]; then
  SERVER_OUTPUT=${DEBIAN_CONFIG%/*}
  SERVER_OUTPUT=/var/log/postgresql/postgresql-${SERVER_OUTPUT##*/}-${DEBIAN_CONFIG##*/}.log
else
  SERVER_OUTPUT=$STATE/server.log
fi
export POSTGRES PGDATA CONFIG_DIR SERVER_OUTPUT

DRIVER_NAME=postgresql DRIVER_KEY=$PGDATA
# shellcheck source=../driver.sh
. ./driver.sh

# Sets `unit_data` to the data directory of RPM_UNIT, which a drop-in may have changed. False without one.
find_unit_data() {
  [ -n "$RPM_UNIT" ] && [ -d /run/systemd/system ] || return 1
  unit_data=$(systemctl show --value -p Environment "$RPM_UNIT" | tr ' ' '\n' | sed -n 's/^PGDATA=//p')
  [ -n "$unit_data" ] && unit_data=$(readlink -m "$unit_data")
}

has_database() {
  [ -f "$PGDATA/PG_VERSION" ] && [ -f "$PGDATA/global/pg_control" ]
}

# has_numbered_object PATH...: whether one is named after an object that was created since initdb.
has_numbered_object() {
  for path in "$@"; do
    number=${path##*/}
    case $number in
      *[!0-9]*) ;;
      *) if [ "$number" -ge 16384 ]; then return 0; fi ;;
    esac
  done
  return 1
}

# has_user_data [DIRECTORY]
has_user_data() {
  set -- "${1:-$PGDATA}"
  if has_numbered_object "$1"/base/[0-9][0-9][0-9][0-9][0-9]* "$1"/pg_tblspc/* ||
    has_numbered_object "$1"/base/*/[0-9][0-9][0-9][0-9][0-9]*; then
    return 0
  fi
  for path in "$1"/base/*/2613; do # pg_largeobject
    if [ -s "$path" ]; then return 0; fi
  done
  return 1
}
