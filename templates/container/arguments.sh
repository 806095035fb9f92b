# shellcheck shell=bash
# Turns the parameters into arguments of Podman. No value passes through a shell.

# shellcheck disable=SC2034 # the callers read it
NAME=koi-${KOI_GROUP:-}.${KOI_SERVICE:-}

# setting_values NAME: prints the values of a repeatable parameter, in the order of the definition.
setting_values() {
  [[ -z ${KOI_SETTINGS:-} ]] || sed -n "s/^$1\.//p" <<<"$KOI_SETTINGS" | sort -n | cut -d = -f 2-
}

# split_words ARRAY TEXT: xargs knows quotes and backslashes, and expands nothing.
split_words() {
  mapfile -d '' -t "$1" < <([[ -z $2 ]] || xargs printf '%s\0' <<<"$2")
}

# Prints the container's variables for --env-file, which keeps them out of the process list. That format has
# no line breaks, so a value that has one goes through Podman's own environment.
single_line_variables() {
  local name
  for name in "${!CONTAINER_ENV_@}"; do
    [[ ${!name} == *[$'\n\r']* ]] || printf '%s=%s\n' "${name#CONTAINER_ENV_}" "${!name}"
  done
  [[ -n ${KOI_LOGIN:-} ]] || return 0
  for name in DATABASE_URL DATABASE_CA_FILE; do
    [[ -z ${!name:-} ]] || printf '%s=%s\n' "$name" "${!name}"
  done
}

# set_arguments FILES: sets `arguments` and `command`. FILES is the folder with the service's files.
set_arguments() {
  local name value options
  split_words options "${CONTAINER_OPTIONS:-}"
  # shellcheck disable=SC2034 # the callers read it
  command=()
  split_words command "${CONTAINER_COMMAND:-}"
  # Without cgroups of its own, the container and conmon stay in the cgroup that the guards kill.
  arguments=("${options[@]}" --runtime=crun --cgroups=disabled --systemd=false --sdnotify=ignore --pull=never)
  for name in KOI_NODE KOI_GROUP KOI_SERVICE KOI_EPOCH; do
    arguments+=("--env=$name=${!name:-}")
  done
  for name in "${!CONTAINER_ENV_@}"; do
    if [[ ${!name} == *[$'\n\r']* ]]; then
      export "${name#CONTAINER_ENV_}=${!name}"
      arguments+=("--env=${name#CONTAINER_ENV_}")
    fi
  done
  while IFS= read -r value; do
    arguments+=("--publish=$value")
  done < <(setting_values publish)
  while IFS= read -r value; do
    [[ $value == /* ]] || value=$1/${value%:ro}:ro,z
    arguments+=("--volume=$value")
  done < <(setting_values volume)
  # The whole folder, because a renewed file replaces the old one.
  [[ -z ${KOI_LOGIN:-} || -z ${DATABASE_CA_FILE:-} ]] ||
    arguments+=("--volume=${DATABASE_CA_FILE%/*}:${DATABASE_CA_FILE%/*}:ro,z")
  [[ -z ${CONTAINER_NETWORK:-} ]] || arguments+=("--network=$CONTAINER_NETWORK")
  [[ -z ${CONTAINER_USER:-} ]] || arguments+=("--user=$CONTAINER_USER")
  [[ -z ${CONTAINER_HEALTH_COMMAND:-} ]] || arguments+=("--health-cmd=$CONTAINER_HEALTH_COMMAND")
}

# copy_files FOLDER: copies the service's files that are volumes. Any user of the container can read the
# copies, and on the host only root can enter their folder.
copy_files() {
  local value
  [[ ! -e $1 ]] || rm -rf "$1"
  while IFS= read -r value; do
    [[ $value != /* ]] || continue
    (umask 077 && mkdir -p "$1") && cp -RL --parents -- "${value%%:*}" "$1" &&
      chmod -R a+rX "$1/${value%%:*}" || exit 1
  done < <(setting_values volume)
}

# Podman creates no source of a volume, and a new file system of the group has none. Elsewhere a missing one
# may be on a file system that is not mounted.
make_volumes() {
  local value above
  while IFS= read -r value; do
    value=${value%%:*} above=${value%%:*}
    [[ $value == /* && ! -e $value ]] || continue
    while [[ -n $above && ! -e $above ]]; do above=${above%/*}; done
    [[ -z $above ]] || ! mountpoint -q -- "$above" || mkdir -p -- "$value" || exit 1
  done < <(setting_values volume)
}

check_options() {
  local options option
  split_words options "${CONTAINER_OPTIONS:-}"
  for option in "${options[@]}"; do
    case ${option%%=*} in
      --cgroup-* | --cgroups | --pod | --pod-id-file | --pid | --restart | --runtime | --systemd)
        fail "options: with ${option%%=*} the container could run beside another master's." ;;
      --memory* | --cpus | --cpu-* | --cpuset-* | --pids-limit | --blkio-* | --device-*-[bi]*ps)
        fail "options: ${option%%=*} would have no effect, because the container runs in koi's cgroup." ;;
      --name | --rm | --rmi | --replace | --detach | --pidfile | --pull | --stop-* | --health-* | \
        --no-healthcheck | --volume | --publish)
        fail "options: koi sets ${option%%=*} itself. \`koi service templates container\` lists the" \
          "parameters." ;;
      --?*) ;;
      *) fail "options: expected --NAME or --NAME=VALUE, found '$option'" ;;
    esac
  done
}

# is_below PATH FOLDERS: FOLDERS has one on each line.
is_below() {
  local folder
  while IFS= read -r folder; do
    [[ -n $folder && $1/ == "${folder%/}"/* ]] && return 0
  done <<<"$2"
  return 1
}

# Prints warnings. Sets `targets`, with one on each line.
check_volumes() {
  local value source target mode
  targets=
  while IFS= read -r value; do
    IFS=: read -r source target mode <<<"$value"
    [[ -n $source && $target == /* ]] ||
      fail "volume: expected SOURCE:TARGET with an absolute TARGET, such as /srv/data:/data, found '$value'"
    targets+=$target$'\n'
    if [[ $source != /* ]]; then
      [[ -e $source && /$source/ != */../* && $source != . ]] ||
        fail "volume: $source is no file of the service. Add \`file $source { }\` or" \
          "\`secret $source { }\`. For data, give an absolute path:" \
          "a named volume would stay behind at a failover."
      [[ ${mode:-ro} == ro ]] || fail "volume: $source is a file of the service, which is always read-only."
    elif is_below "$source" "${KOI_GROUP_MOUNTS:-}"; then
      continue # only the master has it
    elif [[ ! -e $source ]]; then
      fail "volume: $source does not exist, and is on no file system that the group mounts before" \
        "this service."
    elif [[ ,$mode, != *,ro,* && (-d $source || -f $source) ]] && ! is_shared "$source"; then
      echo "volume: what the container writes to $source stays behind at a failover. Put it on a" \
        "file system of the group, or add :ro."
    fi
  done < <(setting_values volume)
}

is_shared() {
  case $(stat --file-system --format %T -- "$1") in
    nfs* | cifs | smb* | ceph | fuse* | gfs* | ocfs2 | lustre) return 0 ;;
    *) return 1 ;;
  esac
}
