#!/bin/sh
# Creates and edits the member list in the ConfigMap minichain-members. Needs only kubectl. See docs/kubernetes.md.
set -eu

usage() {
  cat >&2 <<'USAGE'
Usage: members.sh [-n NAMESPACE] COMMAND
  found                    make all pods the members of a new network
  add POD [--stolen]       make a pod a member, or replace its lost key
  remove NAME [--stolen]   remove a member from the list
USAGE
  exit 2
}

fail() {
  echo "members.sh: $*" >&2
  exit 1
}

kube() { kubectl ${namespace:+--namespace "$namespace"} "$@"; }

# Prints the member line that a pod's init container logged. Retries, because the first start may have to pull the
# image.
logged_line() {
  attempts=300
  until kube logs "$1" --container member 2>/dev/null | grep "^$1 ssh-ed25519 "; do
    attempts=$((attempts - 1))
    [ "$attempts" -gt 0 ] || fail "$1 has not printed its key: see \`kubectl describe pod $1\`"
    sleep 1
  done
}

found() {
  existing=$(kube get configmap minichain-members --ignore-not-found --output name)
  [ -z "$existing" ] || fail 'the network already has a member list: change it with `add` or `remove`'
  containers=$(kube get statefulset minichain --output 'jsonpath={.spec.template.spec.initContainers[*].name}')
  case " $containers " in
    *' member '*) ;;
    *) fail 'the pods have no member keys: apply overlays/members first' ;;
  esac
  replicas=$(kube get statefulset minichain --output 'jsonpath={.spec.replicas}')
  [ "$replicas" -gt 0 ] || fail 'the StatefulSet has no pods: scale it up first'
  list=
  ordinal=0
  while [ "$ordinal" -lt "$replicas" ]; do
    line=$(logged_line "minichain-$ordinal")
    list=$list$line$newline
    ordinal=$((ordinal + 1))
  done
  kube create configmap minichain-members --from-literal "members.txt=$list"
}

# Runs `minichain member ARGUMENTS` on a copy of the list in a pod, and stores the result.
edit() {
  list=$(kube get configmap minichain-members --output 'jsonpath={.data.members\.txt}')
  list=$(printf '%s\n' "$list" | kube exec --stdin service/minichain --container node -- sh -ec '
    copy=$(mktemp -d /tmp/members.XXXXXX)
    trap "rm -r $copy" EXIT
    cd "$copy"
    cat >members.txt
    minichain member "$@" >/dev/null
    cat members.txt' sh "$@")
  [ -n "$list" ] || fail 'the pod returned no list, so nothing was changed: try again'
  patch=$(kube create configmap minichain-members --from-literal "members.txt=$list$newline" --dry-run=client --output json)
  kube patch configmap minichain-members --type merge --patch "$patch"
}

# The kubelet refreshes a mounted ConfigMap about once a minute, but immediately when its pod changes.
refresh_pods() {
  kube annotate pods --selector app.kubernetes.io/name=minichain,app.kubernetes.io/component=node \
    --overwrite "minichain/members-changed=$(date -u +%Y-%m-%dT%H:%M:%SZ)" >/dev/null
}

newline='
'
namespace=
if [ "${1-}" = -n ] && [ $# -ge 2 ]; then
  namespace=$2
  shift 2
fi

case "${1-}:$#" in
  found:1) found ;;
  add:2 | add:3)
    line=$(kube exec "$2" --container node -- minichain member key "$2" --folder /data/member)
    shift 2
    edit add "$line" "$@"
    ;;
  remove:2 | remove:3) edit "$@" ;;
  *) usage ;;
esac
refresh_pods
echo '`minichain member list` in a pod shows when the list is in force.'
