# shellcheck shell=sh
# The end of the removal scripts of the .deb and the rpm. The package's files are gone by then.
for old in "${DPKG_ROOT:-}"/usr/lib/koi/pinned/*; do
  # A daemon that systemd did not start may still run.
  # shellcheck disable=SC2062 # the pattern comes through a pipe: as an argument, grep would find itself
  echo "$old/runtime/" | grep -qsFf - /proc/[0-9]*/cmdline || rm -rf "$old"
done
for folder in /usr/lib/koi/pinned /usr/lib/koi; do
  [ ! -d "${DPKG_ROOT:-}$folder" ] || rmdir --ignore-fail-on-non-empty "${DPKG_ROOT:-}$folder"
done
if [ -z "${DPKG_ROOT:-}" ] && [ -d /run/systemd/system ]; then
  systemctl --system daemon-reload
fi
