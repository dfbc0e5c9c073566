#!/bin/sh
# Runs ./minichain on a computer that has Docker but no build. It copies the program and a Node.js out of the image,
# once for each image, and runs them here. So paths, pipes and signals work as they do in a built clone.
set -eu
# The prefix keeps these variables from replacing the user's, which the program inherits.
mc_copies=$CLONE_ROOT/.image
mc_build='install Node.js, and run `npm ci` and `npm run build`'

fail() {
  printf 'minichain: %s\n' "$1" >&2
  exit 1
}

# Does not repeat the arguments, because they may contain a token.
suggest_container() {
  quoted=$(printf '%s' "$CLONE_ROOT" | sed "s/'/'\\\\''/g")
  user=${SUDO_UID:-$(id -u)}:${SUDO_GID:-$(id -g)}
  fail "$1
Your command has not run. To run it in a container, which sees only the current
folder, replace COMMAND in this line (with rootless Docker, use --user 0):
  ${SUDO_UID:+sudo }sh -c 'cd \"\$0\" && PWD=\$OLDPWD docker compose run --rm --user $user cli \"\$@\"' '$quoted' COMMAND"
}

# After sudo, the clone's owner must be able to run and delete the copies.
give_to_owner() {
  [ "$(id -u)" != 0 ] || chown -hR "$(ls -dn "$CLONE_ROOT" | awk '{ print $3 ":" $4; exit }')" "$mc_copies" 2>/dev/null
}

# A copy lists its files, because a cleaner may delete some, such as every folder named dist.
is_complete() ( # NAME
  cd "$mc_copies/$1" 2>/dev/null && [ -s files.txt ] || exit
  while IFS= read -r file; do [ -e "$file" ] || exit; done <files.txt
)

# A copy gets its name, and loses it, by one rename.
copy_image() (
  mkdir -p "$mc_copies" && draft=$(mktemp -d "$mc_copies/.draft-XXXXXX") || exit
  give_to_owner
  trap 'rm -rf "$draft"' EXIT
  trap 'exit 130' INT TERM HUP
  [ ! -t 2 ] || echo "copying minichain out of the image $mc_image ..." >&2
  # A container inherits the image's project label, and a running `docker compose up` would then print its output.
  mkdir "$draft/$mc_name" &&
    docker run --rm --log-driver none --no-healthcheck --label com.docker.compose.project= \
      --entrypoint /app/host/export.sh "$mc_id" "$(uname -s)" "$(uname -m)" >"$draft/tar" &&
    tar -xof "$draft/tar" -C "$draft/$mc_name" &&
    (cd "$draft/$mc_name" && find . -type f >files.txt) || exit
  give_to_owner
  is_complete "$mc_name" || mv "$mc_copies/$mc_name" "$draft/incomplete" 2>/dev/null || true
  # Another command may have been faster.
  mv "$draft/$mc_name" "$mc_copies/" 2>/dev/null || [ -d "$mc_copies/$mc_name" ] || exit
  # A command such as `watch` may still run from an old copy. pgrep exits with 1 if none does.
  for old in "$mc_copies"/*; do
    [ "${old##*/}" = "$mc_name" ] || pgrep -f "${old##*/}/" >/dev/null 2>&1 || [ $? != 1 ] || mv "$old" "$draft/"
  done
  find "$mc_copies" -maxdepth 1 -name '.draft-*' -mmin +60 -exec rm -rf {} + || true
)

run_copy() { # NAME ARGUMENT...
  mc_copy=$mc_copies/$1
  shift
  NODE_OPTIONS='' "$mc_copy/bin/node" --version >/dev/null 2>&1 ||
    suggest_container "this computer cannot run the Node.js in $mc_copies
If that folder was damaged, delete it."
  export PATH="$mc_copy/bin:$PATH"
  exec "$mc_copy/bin/node" "$mc_copy/scripts/minichain.mjs" "$@"
}

# Many commands need no container. So while Docker does not respond, this runs the newest complete copy, or fails.
run_unless_docker_responds() { # ARGUMENT...
  ! docker info >/dev/null 2>&1 || return 0
  for mc_name in $(ls -t "$mc_copies" 2>/dev/null); do
    is_complete "$mc_name" || continue
    [ ! -t 2 ] || echo 'minichain: Docker does not respond, so this runs the last copy of its image' >&2
    run_copy "$mc_name" "$@"
  done
  command -v docker >/dev/null || fail "this clone is not built: $mc_build. Or install Docker, and run \`docker compose up -d --build\`"
  fail "Docker does not respond to this user: start it, use sudo, or $mc_build"
}

case $(uname -s) in
  MINGW* | MSYS* | CYGWIN*) fail "Git Bash cannot run the program of the Docker image. Use WSL, or type
\`docker compose exec node1 minichain\` in place of ./minichain." ;;
esac
# The program knows from this variable that it is a copy, even if Compose cannot describe the project.
export CLONE_PROJECT=
if ! command -v docker >/dev/null || ! mc_project=$(cd "$CLONE_ROOT" && docker compose config --format json cli); then
  run_unless_docker_responds "$@"
  fail "Compose v2 cannot read this clone's files: correct that, or $mc_build"
fi
CLONE_PROJECT=$mc_project
mc_image=${mc_project#*'"image": "'} mc_image=${mc_image%%'"'*}
if ! mc_facts=$(docker image inspect --format '{{.Id}} {{.RootFS.Layers}}' "$mc_image" 2>/dev/null); then
  run_unless_docker_responds "$@"
  fail "there is no image $mc_image yet: run \`docker compose up -d --build\` in $CLONE_ROOT, or $mc_build"
fi
mc_id=${mc_facts%% *}
# The layers name the copy, because some engines give an image a new id at each build, even if nothing has changed.
mc_name=layers-$(printf '%s' "${mc_facts#* }" | cksum | cut -d ' ' -f 1)
is_complete "$mc_name" || copy_image || case $? in
  130) exit 130 ;;
  *) suggest_container "cannot copy the program out of $mc_image into $mc_copies" ;;
esac
run_copy "$mc_name" "$@"
