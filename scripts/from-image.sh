#!/bin/sh
# Runs ./minichain on a computer that has Docker but no build. It copies the program and a Node.js out of the image,
# once for each image, and runs them here. So paths, pipes and signals work as they do in a built clone.
set -eu
copies=$CLONE_ROOT/.image
build='install Node.js, and run `npm ci` and `npm run build`'

fail() {
  printf 'minichain: %s\n' "$1" >&2
  exit 1
}

# Does not repeat the arguments, because they may contain a token.
suggest_container() {
  quoted=$(printf '%s' "$CLONE_ROOT" | sed "s/'/'\\\\''/g")
  fail "$1
Your command has not run. To run it in a container, which sees only the current
folder, replace COMMAND in this line (with rootless Docker, use --user 0):
  env PWD=\"\$PWD\" docker compose --project-directory '$quoted' run --rm --user ${SUDO_UID:-$(id -u)}:${SUDO_GID:-$(id -g)} cli COMMAND"
}

# A copy gets its name, and loses it, by one rename. So a folder with an image's id is always complete.
copy_image() (
  mkdir -p "$copies" && draft=$(mktemp -d "$copies/.draft-XXXXXX") || exit
  trap 'rm -rf "$draft"' EXIT
  trap 'exit 130' INT TERM HUP
  mkdir "$draft/$id" &&
    docker run --rm --log-driver none --no-healthcheck --entrypoint /app/host/export.sh "$id" \
      "$(uname -s)" "$(uname -m)" >"$draft/tar" &&
    tar -xof "$draft/tar" -C "$draft/$id" || exit
  # After sudo, the clone's owner must be able to run and delete the copy.
  [ "$(id -u)" != 0 ] || chown -hR "$(ls -dn "$CLONE_ROOT" | awk '{ print $3 ":" $4; exit }')" "$copies" 2>/dev/null
  # Another command may have been faster.
  mv "$draft/$id" "$copies/" 2>/dev/null || [ -d "$copies/$id" ] || exit
  # A command such as `watch` may still run from an old copy. pgrep exits with 1 if none does.
  for old in "$copies"/*; do
    [ "${old##*/}" = "$id" ] || pgrep -f "${old##*/}/" >/dev/null 2>&1 || [ $? != 1 ] || mv "$old" "$draft/"
  done
  find "$copies" -maxdepth 1 -name '.draft-*' -mmin +60 -exec rm -rf {} + || true
)

command -v docker >/dev/null || fail "this clone is not built: $build. Or install Docker, and run \`docker compose up -d --build\`"
CLONE_PROJECT=$(cd "$CLONE_ROOT" && docker compose config --format json cli) ||
  fail "Compose v2 cannot read this clone's files: correct that, or $build"
image=${CLONE_PROJECT#*'"image": "'} image=${image%%'"'*}
if ! id=$(docker image inspect --format '{{.Id}}' "$image" 2>/dev/null); then
  docker info >/dev/null 2>&1 || fail "Docker does not respond to this user: start it, use sudo, or $build"
  fail "there is no image $image yet: run \`docker compose up -d --build\` in $CLONE_ROOT, or $build"
fi
id=${id#sha256:}
[ -d "$copies/$id" ] || copy_image || {
  [ $? != 130 ] || exit 130
  suggest_container "cannot copy the program out of $image into $copies
If the image is older than this clone, run \`docker compose up -d --build\`."
}
NODE_OPTIONS='' "$copies/$id/bin/node" --version >/dev/null 2>&1 ||
  suggest_container "this computer cannot run the Node.js in $copies
If that folder was damaged, delete it."
export CLONE_PROJECT PATH="$copies/$id/bin:$PATH"
exec "$copies/$id/bin/node" "$copies/$id/scripts/minichain.mjs" "$@"
