#!/bin/sh
# Creates and edits the member list in the ConfigMap minichain-members, and updates the pods. Needs only kubectl.
# See docs/log/kubernetes.md.
set -eu

usage() {
  cat >&2 <<'USAGE'
Usage: members.sh [-n NAMESPACE] COMMAND
  found                    make all pods the members of a new network
  add POD [--stolen]       make a pod a member, or replace its lost key
  remove NAME [--stolen]   remove a member from the list
  rollout                  replace outdated pods, wait until all members vote
USAGE
  exit 2
}

fail() {
  echo "members.sh: $*" >&2
  exit 1
}

kube() { kubectl ${namespace:+--namespace "$namespace"} "$@"; }

of_set() { kube get statefulset minichain --output "jsonpath=$1"; }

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
  containers=$(of_set '{.spec.template.spec.initContainers[*].name}')
  case " $containers " in
    *' member '*) ;;
    *) fail 'the pods have no member keys: apply overlays/members first' ;;
  esac
  replicas=$(of_set '{.spec.replicas}')
  [ "$replicas" -gt 0 ] || fail 'the StatefulSet has no pods: scale it up first'
  list=
  ordinal=0
  while [ "$ordinal" -lt "$replicas" ]; do
    line=$(logged_line "minichain-$ordinal")
    list=$list$line$newline
    ordinal=$((ordinal + 1))
  done
  kube create configmap minichain-members --from-literal "members.txt=$list"
  refresh_pods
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
  refresh_pods
}

# The kubelet refreshes a mounted ConfigMap about once a minute, but immediately when its pod changes.
refresh_pods() {
  kube annotate pods --selector app.kubernetes.io/name=minichain,app.kubernetes.io/component=node \
    --overwrite "minichain/members-changed=$(date -u +%Y-%m-%dT%H:%M:%SZ)" >/dev/null
  echo '`minichain member list` in a pod shows when the list is in force.'
}

# Prints NAME=READY for each pod that has these labels and is not stopping.
pods_with() {
  kube get pods --selector "app.kubernetes.io/name=minichain,$1" --output go-template --template '
    {{- range .items}}{{if not .metadata.deletionTimestamp}}{{.metadata.name}}=
      {{- range .status.conditions}}{{if eq .type "Ready"}}{{.status}}{{end}}{{end}}{{"\n"}}
    {{- end}}{{end}}'
}

# Does nothing while the disruption budget forbids stopping the pod.
try_to_evict() {
  if answer=$(printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"}}' "$1" |
    kube create --raw "/api/v1/namespaces/$namespace/pods/$1/eviction" --filename - 2>&1); then
    echo "Replacing $1"
  else
    case $answer in
      *TooManyRequests* | *NotFound*) ;;
      *) fail "cannot evict $1: $answer" ;;
    esac
  fi
}

rollout() {
  namespace=$(of_set '{.metadata.namespace}')
  kube get deployment/minichain-guard poddisruptionbudget/minichain >/dev/null ||
    fail 'the guard or the disruption budget is missing: apply overlays/members first'
  reported=
  while :; do
    state=$(of_set '{.spec.replicas} {.metadata.generation} {.status.observedGeneration} {.status.updateRevision}')
    read -r replicas generation observed revision <<STATE
$state
STATE
    if [ "$generation" = "$observed" ]; then
      outdated=$(pods_with "app.kubernetes.io/component=node,controller-revision-hash!=$revision")
      for pod in $outdated; do try_to_evict "${pod%=*}"; done
      ready=$(pods_with "app.kubernetes.io/component=node,controller-revision-hash=$revision" | grep -c =True || true)
      if [ "$ready" -eq "$replicas" ] && pods_with app.kubernetes.io/component=guard | grep -q =True; then break; fi
      reason=$(kube logs deployment/minichain-guard --tail 1 2>/dev/null) || reason='minichain-guard is not running.'
      report="$ready of $replicas pods are up to date and ready. $reason"
      [ "$report" = "$reported" ] || printf '%s\n' "$report"
      reported=$report
    fi
    sleep 3
  done
  echo 'The rollout is complete.'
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
  rollout:1) rollout ;;
  *) usage ;;
esac
