# shellcheck shell=sh
# The packages' version; sourced by bin/package after jars.sh, in the checkout's root.

# Prints RELEASE+TIME, such as 0.4.0+20270131120000, in UTC. Each build sorts after the earlier ones for apt,
# whatever was committed. build/package-time keeps that order if the clock is set back. A reproducible build
# gives the time in SOURCE_DATE_EPOCH.
next_package_version() {
  if [ -n "${SOURCE_DATE_EPOCH:-}" ]; then
    package_time=$SOURCE_DATE_EPOCH
  else
    package_time=$(date +%s)
    previous_time=$(grep -sx '[0-9][0-9]*' build/package-time || echo 0)
    [ "$package_time" -gt "$previous_time" ] || package_time=$((previous_time + 1))
    echo "$package_time" >build/package-time
  fi
  package_time=$(date -u -d "@$package_time" +%Y%m%d%H%M%S) || return 1
  echo "$(pom_version)+$package_time"
}
