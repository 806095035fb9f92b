# shellcheck shell=sh
# Which glibc the shipped programs need; sourced by bin/package.

# That of RHEL 9 and Amazon Linux 2023.
oldest_glibc=2.34

# needed_glibc FILE...: the oldest version that runs them all. Packed relocations came with 2.36.
needed_glibc() {
  objdump -p "$@" | sed 's/GLIBC_ABI_DT_RELR/GLIBC_2.36/' | sed -n 's/.* GLIBC_\([0-9.]*\)$/\1/p' |
    sort -V | tail -1
}

# check_glibc FILE...: names those that need a newer one than $oldest_glibc, and fails if there is any.
check_glibc() {
  glibc_status=0
  for glibc_file; do
    glibc_version=$(needed_glibc "$glibc_file")
    if ! printf '%s\n' "$glibc_version" "$oldest_glibc" | sort -C -V; then
      echo "${glibc_file##*/} needs glibc $glibc_version"
      glibc_status=1
    fi
  done
  return $glibc_status
}
