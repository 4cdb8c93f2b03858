#!/usr/bin/env bash
# Tests the files in deploy/: the Jobs on a real API server and job controller, and the workflows with actionlint.
# The programs come from conda-forge. Without micromamba, the step counts as skipped.
set -u
cd "$(dirname "$0")/.." || exit 1
. .ci/steps.sh

version=1.34
programs=${XDG_CACHE_HOME:-$HOME/.cache}/idemproof/kubernetes-$version

if [ ! -e "$programs/installed" ]; then
  command -v micromamba >/dev/null || skip "found no micromamba to install Kubernetes $version"
  rm -rf "$programs"
  micromamba create --quiet --yes --prefix "$programs" --override-channels --channel conda-forge \
    "kubernetes-server=$version" "kubernetes-client=$version" etcd actionlint || exit 1
  touch "$programs/installed"
fi

# The environment also has libraries with programs, which must not replace those of the machine.
links=$(mktemp -d)
trap 'rm -rf "$links"' EXIT
for name in etcd kube-apiserver kube-controller-manager kubectl actionlint; do
  [ -x "$programs/bin/$name" ] || { echo "conda-forge did not install $name" >&2; exit 1; }
  ln -s "$programs/bin/$name" "$links/$name"
done
export PATH=$links:$PATH

actionlint -shellcheck= -pyflakes= deploy/github/shards.yml .github/workflows/ci.yml &&
  IDEMPROOF_TEST_SKIPS=fail npx vitest run --mode integration --retry=1 dist/harness/dev/kubernetes
