#!/usr/bin/env bash
# Runs a Job of shards in the current namespace of kubectl, merges its results, and exits with the code of the merge.
#
#   run.sh <image> [manifest of the shards]
set -Eeuo pipefail
# Exit code 1 means that a promise was broken, so an error of kubectl must not return it.
trap 'exit 2' ERR

here=$(dirname "$0")
[ $# -ge 1 ] || { echo "usage: $0 <image> [manifest of the shards]" >&2; exit 2; }
image=$1
manifest=${2:-$here/shards.yaml}

# start <manifest> <variable=value> <prefix>: creates the Job under a new name, so that runs can share a namespace.
start() {
  kubectl patch --local -f "$1" --type=json -o yaml \
    -p "[{\"op\": \"remove\", \"path\": \"/metadata/name\"}, {\"op\": \"add\", \"path\": \"/metadata/generateName\", \"value\": \"$3-\"}]" |
    kubectl set image --local -f - -o yaml "idemproof=$image" |
    kubectl set env --local -f - -o yaml "$2" |
    kubectl create -f - -o 'jsonpath={.metadata.name}'
}

# `kubectl wait` takes one condition, and a Job ends with one of two. The deadline of the Job ends this loop too.
wait_for() {
  local conditions errors=0
  while :; do
    if conditions=$(kubectl get job "$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}'); then
      errors=0
      [[ " $conditions " != *" Complete "* && " $conditions " != *" Failed "* ]] || return 0
    elif ((++errors == 30)); then
      return 1
    fi
    sleep 2
  done
}

kubectl get -f "$here/volume.yaml" >/dev/null 2>&1 || kubectl create -f "$here/volume.yaml" >&2

# Only the shards of a load read START_AT. Their pods must be running by then.
seconds=$(($(date +%s) + ${START_IN_SECONDS:-120}))
start_at=$(date -u -d "@$seconds" +%FT%TZ 2>/dev/null || date -u -r "$seconds" +%FT%TZ)
shards=$(start "$manifest" "START_AT=$start_at" idemproof-shards)
echo "started job/$shards" >&2
wait_for "$shards"

# The merge runs whatever became of the shards. The state of their Job is no verdict: a killed pod may have found a failure.
run_name=$(kubectl get job "$shards" -o 'jsonpath={.metadata.uid}')
merge=$(start "$here/merge.yaml" "RUN_NAME=$run_name" idemproof-merge)
wait_for "$merge"
kubectl logs "job/$merge" || true
echo "the reports are in $run_name/merged on the volume idemproof-results" >&2

code=$(kubectl get pods -l "batch.kubernetes.io/job-name=$merge" \
  -o 'jsonpath={.items[*].status.containerStatuses[*].state.terminated.exitCode}')
[ -n "$code" ] || echo "job/$merge ended without an exit code, so the run is inconclusive" >&2
exit "${code:-3}"
