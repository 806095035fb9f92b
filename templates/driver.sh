# shellcheck shell=sh
# The way from a template's scripts to its driver. They set DRIVER_NAME, and DRIVER_KEY, which tells the
# services of one machine apart.

# Sets DRIVER. koi names its folder in KOI_LIB; a daemon of an earlier release does not.
find_driver() {
  if [ -z "${KOI_LIB:-}" ] && koi=$(command -v koi); then
    koi=$(readlink -f "$koi")
    for folder in "${koi%/bin/*}"/lib/*/drivers "${koi%/bin/*}/build/drivers"; do
      if [ -d "$folder" ]; then KOI_LIB=$folder/..; fi
    done
  fi
  [ -n "${KOI_LIB:-}" ] || fail "The running koinode is older than these scripts. Run \`koi handover\`."
  DRIVER=$KOI_LIB/drivers/$DRIVER_NAME
  [ -x "$DRIVER" ] || fail "The user $(id -un) cannot run $DRIVER. Install koi where all users can read it."
  [ -w "${TMPDIR:-/tmp}" ] || unset TMPDIR # root's own, as libpam-tmpdir sets it
}

# run_driver ACTION: becomes a driver for this one action.
run_driver() {
  find_driver
  exec "$DRIVER" "$1"
}

# ask_driver ACTION: has the service's resident driver carry it out, for what is frequent or urgent.
ask_driver() {
  find_driver
  exec "$KOI_LIB/koi-guard" resident "$DRIVER_KEY" "$DRIVER" "$1"
}

# Sets `now` to the milliseconds since boot.
read_clock() {
  read -r now _ </proc/uptime
  now=$((${now%.*} * 1000 + (1${now#*.} - 100) * 10))
}

# await_exit MILLISECONDS: whether the server `pid` ended in that time, by the template's is_server_process.
# shellcheck disable=SC2154
await_exit() {
  read_clock
  exit_end=$((now + $1))
  while is_server_process "$pid"; do
    read_clock
    [ "$now" -lt "$exit_end" ] || return 1
    sleep 0.003
  done
}
