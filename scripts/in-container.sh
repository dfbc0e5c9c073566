#!/bin/sh
# Runs a command of ./minichain with Docker Compose, on a computer that need not have Node.js.
# Arguments: the clone's directory, the name by which the user has called ./minichain, and the command's arguments.
set -eu
root=$1 name=$2
shift 2
here=$PWD
container=minichain-command-$$-$(date +%s)
export COMPOSE_IGNORE_ORPHANS=1 COMPOSE_PROGRESS=quiet

# Arguments: the exit code, and the message.
fail() {
  printf 'minichain: %s\n' "$2" >&2
  exit "$1"
}

# Compose finds its files in the clone, and mounts $PWD in the service `cli`.
compose() {
  (cd "$root" && exec env PWD="$here" docker compose "$@")
}

has_terminal() {
  [ -t 0 ] && [ -t 1 ] && [ -t 2 ]
}

# Prints the user's id inside a container. Without root, Docker and Podman map the user to root.
container_user() {
  if printf '%s\n' "$engine" | grep -Eq '^ *rootless(: true)?$'; then
    echo 0:0
  elif [ "$(id -u)" = 0 ]; then
    echo "${SUDO_UID:-0}:${SUDO_GID:-0}"
  else
    echo "$(id -u):$(id -g)"
  fi
}

run_in_cli() {
  for variable in MINICHAIN_URL MINICHAIN_TOKEN MINICHAIN_CA NO_COLOR FORCE_COLOR TERM COLORTERM TZ; do
    if [ -n "$(printenv "$variable")" ]; then options="$options -e $variable"; fi
  done
  # Without a terminal, Compose exits at Ctrl-C and drops the command's last output and exit code. So Compose gets a
  # session of its own where that is possible, and this script passes the signals on.
  detach=''
  has_terminal || detach=$(command -v setsid || true)
  cd "$root"
  exec 3<&0
  env PWD="$here" $detach docker compose run --rm --no-deps --name "$container" $options \
    --user "$(container_user)" -e "CLONE_SCRIPT_ON_HOST=$name" cli "$@" <&3 &
  job=$!
  # If the reader of a pipe has gone, Compose exits and leaves the container running.
  trap 'docker rm -f "$container" >/dev/null 2>&1 || true' EXIT
  for signal in INT TERM HUP; do
    trap "docker kill -s $signal $container >/dev/null 2>&1 || kill $job 2>/dev/null || true" $signal
  done
  # A signal interrupts `wait`.
  while :; do
    code=0
    wait $job || code=$?
    kill -0 $job 2>/dev/null || exit $code
  done
}

# The cluster's control socket belongs to the user of the service `lab`.
run_in_lab() {
  [ -n "$(compose ps -q lab)" ] || fail 3 'the service `lab` is not running: start it with `docker compose up -d`'
  compose exec $options -e "CLONE_SCRIPT_ON_HOST=$name" lab minichain "$@"
}

# Runs an offline command with the settings, the volumes and the user of $node. That user cannot use the user's files, so
# a backup is copied through a temporary volume.
run_as_node() {
  # The node may have been started with overlays, which give it other volumes.
  existing=$(compose ps -aq "$node" | head -n 1)
  if [ -n "$existing" ]; then
    COMPOSE_FILE=$(docker inspect -f '{{index .Config.Labels "com.docker.compose.project.config_files"}}' "$existing")
    export COMPOSE_FILE COMPOSE_PATH_SEPARATOR=,
  fi
  trap 'docker rm -fv "$container" >/dev/null 2>&1 || true; rm -f -- "$file.partial-$$"' EXIT
  trap 'exit 130' INT TERM HUP
  run="compose run --no-deps -T --name $container -v /home/node -w /home/node --entrypoint tini $node --"
  if [ "$1" = restore ] && [ -n "$file" ]; then
    [ -f "$file" ] || fail 1 "$file is not a file"
    $run sh -c 'cat >"$0" && exec minichain "$@"' "${file##*/}" "$@" <"$file"
  elif [ "$1" = backup ] && [ -n "$file" ]; then
    [ ! -d "$file" ] || fail 2 "$file is a folder: name a file"
    [ ! -e "$file" ] || [ -n "$is_forced" ] || fail 1 "$file exists: add --force to replace it"
    (umask 077 && true >"$file.partial-$$") 2>/dev/null || fail 1 "cannot write $file: check its folder"
    code=0
    $run minichain "$@" </dev/null || code=$?
    # Code 5 means that the backup was written, but lacks the private records.
    [ $code = 0 ] || [ $code = 5 ] || exit $code
    docker cp "$container:/home/node/${file##*/}" - | tar -xOf - >"$file.partial-$$"
    [ -s "$file.partial-$$" ] || fail 1 "the backup could not be copied to $file"
    mv -- "$file.partial-$$" "$file"
    exit $code
  else
    $run minichain "$@" </dev/null
  fi
}

# Sets $node from `--config config/nodeN.toml`. Any other configuration or data directory is in the current folder.
run_offline() {
  config='' file='' is_forced='' previous=''
  for argument; do
    [ "$previous" != --config ] || config=$argument
    case $argument in
      --config=*) config=${argument#*=} ;;
      --data-dir*) run_in_cli "$@" ;;
    esac
    previous=$argument
  done
  case $config in
    '') fail 2 'name the node, as in --config config/node1.toml' ;;
    config/node[123].toml | */config/node[123].toml) node=$(basename -- "$config" .toml) ;;
    *) run_in_cli "$@" ;;
  esac
  command=$1 previous=''
  shift
  for argument; do
    shift
    [ "$previous" = --config ] || case $argument in
      --config | --config=*) ;;
      --private-copy* | --members* | -) fail 2 "$argument works only with \`docker compose run $node $command\`" ;;
      --force) is_forced=1 && set -- "$@" "$argument" ;;
      -*) set -- "$@" "$argument" ;;
      *) file=$argument && set -- "$@" "${file##*/}" ;;
    esac
    previous=$argument
  done
  run_as_node "$command" "$@"
}

# Docker reads all of standard input, even if the command does not, which would end a loop such as `while read`.
options='-T --interactive=false' kind="${1:-} ${2:-}"
for argument; do
  case $argument in
    - | --*=- | /dev/stdin | --lines* | --step) options=-T ;;
    -h | --help) kind=help ;;
  esac
done
if has_terminal; then options=''; fi

build='install Node.js, and run `npm ci` and `npm run build`'
case $kind in
  'cluster list' | 'cluster start' | 'cluster stop' | 'cluster kill') runner=run_in_lab ;;
  'start '* | 'cluster '*)
    fail 2 "\`docker compose up -d\` starts the cluster, and \`$name lab add\` adds a node. To run nodes without Docker, $build"
    ;;
  'assignment '*) fail 2 "\`assignment\` runs programs on this computer: $build, or use the marking image (docs/assignments.md)" ;;
  'backup '* | 'restore '* | 'reindex '* | 'check-data '*) runner=run_offline ;;
  *) runner=run_in_cli ;;
esac

command -v docker >/dev/null || fail 1 "this clone is not built: $build. Or install Docker, and run \`docker compose up -d --build\`"
engine=$(docker info 2>/dev/null) || fail 1 "Docker does not respond: start it, or $build"
image=$(compose config --images cli) || fail 1 "Compose v2 cannot read this clone's files: correct that, or $build"
docker image inspect "$image" >/dev/null 2>&1 ||
  fail 1 "there is no image $image yet: run \`docker compose up -d --build\` in $root, or $build"
$runner "$@"
