# shellcheck shell=bash
# Finds, downloads and pins the image. An image named localhost/... is in no registry, and its pin is its ID.

# koi ends a check after 60 s.
DOWNLOAD_WAIT_SECONDS=40
ENGINE_SECONDS=15

# engine ARGUMENT...: a call of Podman that should take a moment. Ends with 137 if it hangs.
engine() {
  timeout --foreground --signal KILL "$ENGINE_SECONDS" podman "$@" </dev/null
}

# The cause is in Podman's last error, which may be followed by a hint, or else in its last line.
last_error() {
  local line=$'\n'$1
  [[ $line == *$'\nError: '* ]] && line=${line##*$'\nError: '} || line=${line##*$'\n'}
  line=${line%%$'\n'*}
  printf '%s\n' "${line:-Podman does not answer}"
}

is_in_registry() {
  [[ $CONTAINER_IMAGE != localhost/* ]]
}

require_image_name() {
  [[ $CONTAINER_IMAGE =~ ^[[:alnum:]][[:alnum:]._:/-]*(@sha256:[0-9a-f]{64})?$ ]] ||
    fail "image: expected REGISTRY/NAME:TAG, such as docker.io/library/nginx:1.28, found '$CONTAINER_IMAGE'"
}

# Sets `reference` to the name under which this node has the image.
set_reference() {
  reference=$CONTAINER_IMAGE
  is_in_registry || reference=${CONTAINER_IMAGE##*@sha256:}
}

# Prints one line for read_image: the ID, the stop signal and the health check, with times in nanoseconds.
describe_image() {
  local reference health
  set_reference
  health='{{if .Test}}{{index .Test 0}}{{else}}NONE{{end}}'
  health+=' {{printf "%d %d %d %d" .Interval .Timeout .StartPeriod .Retries}}'
  engine image inspect --format \
    "{{.ID}} {{or .Config.StopSignal \"TERM\"}} {{with .HealthCheck}}$health{{else}}NONE 0 0 0 0{{end}}" \
    -- "$reference"
}

# read_image FILE: sets the variables from what describe_image has printed. A zero means the default.
# shellcheck disable=SC2034 # the service reads them
read_image() {
  local test interval timeout period retries second=1000000000
  { read -r image_id stop_signal test interval timeout period retries <"$1"; } 2>/dev/null || return 1
  case ${CONTAINER_HEALTH_COMMAND:-$test} in
    none | NONE) has_health_check=false ;;
    *) has_health_check=true ;;
  esac
  health_interval=${CONTAINER_HEALTH_SECONDS:-$((interval ? interval / second : 30))}
  health_interval=$((health_interval < 2 ? 2 : health_interval))
  health_timeout=$((timeout ? (timeout + second - 1) / second : 30))
  health_retries=$((retries ? retries : 3))
  health_start_period=${CONTAINER_START_SECONDS:-$((period / second))}
}

# download REFERENCE: a download that outlasts the check goes on, and the next check waits for the same one.
download() {
  local result end=$((SECONDS + DOWNLOAD_WAIT_SECONDS)) folder=/run/koi-images
  mkdir -p "$folder" && chmod 700 "$folder" || exit 1
  result=$(mktemp "$folder/result.XXXXXX") || exit 1
  # shellcheck disable=SC2094 # the download writes it, and this shell reads it
  exec 6>"$result" 7<"$result"
  rm "$result"
  # shellcheck disable=SC2016 # the inner shell expands them
  (cd / && setsid --fork flock "$folder/$(sha256sum <<<"$1" | cut -c 1-32)" \
    sh -c 'podman pull --quiet -- "$0"; echo "exit $?"' "$1" </dev/null >&6 2>&1 6>&- 7<&-)
  result=
  until result+=$(cat <&7 && echo .) && result=${result%.} && [[ $result =~ exit\ ([0-9]+)$'\n'$ ]]; do
    ((SECONDS < end)) || fail "image: ${1%@*} is still being downloaded. That goes on; repeat the command."
    sleep 0.1
  done
  [[ ${BASH_REMATCH[1]} != 0 ]] || return 0
  download_error=$(last_error "${result%$'\n'exit *}")
  return 1
}

missing_local_image() {
  echo "this node lacks ${CONTAINER_IMAGE%@*}, or has another build of it. Copy it with \`podman save\` and" \
    "\`podman load\`, or use a registry."
}

# Ends the script unless this node has the image, or can get it.
require_image() {
  local reference built wanted
  set_reference
  if ! engine image exists "$reference"; then
    is_in_registry || fail "image: $(missing_local_image)"
    download "$reference" || fail "image: cannot download ${reference%@*}: $download_error"
  fi
  built=$(engine image inspect --format '{{.Os}}/{{.Architecture}}' -- "$reference") || exit 1
  wanted=$(engine version --format '{{.Client.OsArch}}') || exit 1
  [[ $built == "$wanted" ]] || fail "image: ${CONTAINER_IMAGE%@*} is built for $built, and this is $wanted."
}

# Prints the image with the digest that its tag has now.
pin() {
  local digests digest
  require_image_name
  command -v podman >/dev/null ||
    fail "image: finding the digest of $CONTAINER_IMAGE needs Podman. Install it on this node, run the" \
      "command on another one, or write NAME:TAG@sha256:DIGEST."
  if ! is_in_registry; then
    engine image exists "$CONTAINER_IMAGE" || fail "image: $(missing_local_image)"
    digest=$(engine image inspect --format '{{.ID}}' -- "$CONTAINER_IMAGE") || exit 1
    echo "$CONTAINER_IMAGE@sha256:$digest"
    return
  fi
  download "$CONTAINER_IMAGE" || fail "image: cannot download $CONTAINER_IMAGE: $download_error"
  digests=$(engine image inspect --format '{{.Digest}}{{range .RepoDigests}} {{.}}{{end}}' \
    -- "$CONTAINER_IMAGE") || exit 1
  # An image that was built here also has a digest that no registry knows.
  for digest in $digests; do
    download "$CONTAINER_IMAGE@${digest#*@}" && echo "$CONTAINER_IMAGE@${digest#*@}" && return
  done
  fail "image: the registry does not serve $CONTAINER_IMAGE by its digest: $download_error"
}
