#!/usr/bin/env bash
# Tests everything that needs a Docker engine: Idemproof's own containers, a run with --database container, targets
# with start.compose, our compose file, and the Dockerfile. The images are built from files of this machine. Without an
# engine, the step counts as skipped (exit code 77). A test that is skipped although there is an engine fails the step.
# At the end the script stops and removes what it started.
set -u
cd "$(dirname "$0")/.." || exit 1
. .ci/steps.sh

# Other users must be able to enter this folder, because PostgreSQL runs as one of them.
work=$(mktemp -d /tmp/idemproof-docker-XXXXXX)
chmod 755 "$work"
engine_process=""
had_bridge=$(ls -d /sys/class/net/docker0 2>/dev/null)
failed=0

part() { quiet_step "docker: $1" "${@:2}" || failed=1; }

compose() {
  local command=(docker-compose)
  docker compose version >/dev/null 2>&1 && command=(docker compose)
  "${command[@]}" --project-name "$(basename "$work" | tr '[:upper:]' '[:lower:]')" "$@"
}

clean_up() {
  if docker info >/dev/null 2>&1; then
    compose down --volumes >/dev/null 2>&1
    docker image rm --force idemproof-ci/{postgres:18,node:20,redis:7,toxiproxy:2.12.0,idemproof} >/dev/null 2>&1
  fi
  if [ -n "$engine_process" ]; then
    kill "$engine_process" 2>/dev/null
    wait "$engine_process" 2>/dev/null
    [ -n "$had_bridge" ] || ip link delete docker0 2>/dev/null
    grep -o " $work/[^ ]*" /proc/mounts | sort -r | while read -r mount; do umount "$mount"; done
  fi
  rm -rf "$work"
}
trap clean_up EXIT

missing() {
  local command
  for command in docker dockerd docker-compose busybox pg_isready redis-server; do command -v "$command" >/dev/null || echo "$command"; done
}

# Compose may be a part of docker, and an engine may already run.
needed() { missing | grep -vxF -e "$(docker compose version >/dev/null 2>&1 && echo docker-compose)" -e "$(docker info >/dev/null 2>&1 && echo dockerd)"; }

install_tools() {
  [ -n "$(needed)" ] || return 0
  [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null || skip "found no $(needed | tr '\n' ' ')"
  { apt-get update && apt-get install -y docker.io docker-compose busybox-static postgresql-client redis-server; } >"$work/apt.log" 2>&1
  [ -z "$(needed)" ] || skip "apt-get did not install $(needed | tr '\n' ' ')"
}

# Only the image of Toxiproxy needs a compiler, unless an earlier run has put the program into the cache.
need_toxiproxy() {
  command -v go >/dev/null || ls "${XDG_CACHE_HOME:-$HOME/.cache}"/idemproof/toxiproxy-*/linux-*/toxiproxy-server >/dev/null 2>&1 ||
    skip "found neither Toxiproxy in the cache nor Go to build it"
}

# Containers publish their ports on loopback only, and the engine does not change the packet filter of the machine.
start_engine() {
  docker info >/dev/null 2>&1 && return
  [ "$(id -u)" = 0 ] || skip "no Docker engine responds, and only root can start one"
  export DOCKER_HOST=unix://$work/docker.sock
  dockerd --host="$DOCKER_HOST" --data-root="$work/data" --exec-root="$work/exec" --pidfile="$work/dockerd.pid" \
    --ip=127.0.0.1 --iptables=false --ip-masq=false --ip-forward=false >"$work/dockerd.log" 2>&1 &
  engine_process=$!
  for _ in $(seq 100); do
    docker info >/dev/null 2>&1 && return
    kill -0 "$engine_process" 2>/dev/null || break
    sleep 0.2
  done
  skip "the Docker engine does not start: $(tail -n 1 "$work/dockerd.log")"
}

# start.compose needs Compose 2 or newer as a plugin of docker. Debian's is 1.29.
install_compose_plugin() {
  docker compose version >/dev/null 2>&1 && return
  local programs=${XDG_CACHE_HOME:-$HOME/.cache}/idemproof/docker-compose-5
  if [ ! -x "$programs/bin/docker-compose" ]; then
    command -v micromamba >/dev/null || return 0
    rm -rf "$programs"
    micromamba create --quiet --yes --prefix "$programs" --override-channels --channel conda-forge docker-compose=5 || exit 1
  fi
  export DOCKER_CONFIG=$work/config
  mkdir -p "$DOCKER_CONFIG/cli-plugins"
  ln -s "$programs/bin/docker-compose" "$DOCKER_CONFIG/cli-plugins/"
}

container_tests() { IDEMPROOF_TEST_SKIPS=fail npx vitest run --mode integration --retry=1 "$1"; }

# The network of the machine, because the example installs its packages while it is built.
stack_tests() {
  NODE_IMAGE=$IDEMPROOF_NODE_IMAGE POSTGRES_IMAGE=$IDEMPROOF_POSTGRES_IMAGE REDIS_IMAGE=idemproof-ci/redis:7 \
    BUILD_NETWORK=host container_tests dist/harness/service/compose
}

# The project does not depend on it: see harness/DESIGN.md.
install_testcontainers() {
  npm install --prefix "$work/packages" --no-save --ignore-scripts --no-audit --no-fund testcontainers@11.14
}

nothing_left() {
  docker ps --all --format '{{.Image}} {{.Names}}' | tee /dev/stderr | grep -c idemproof- | grep -qx 0
}

container_run() {
  node dist/harness/cli/main.js run reference --database container --quick --only duplicates-at-once --report-dir "$work/run"
}

composed_run() {
  mkdir -p "$work/compose"
  compose down --volumes
  IDEMPROOF_REPORTS=$work/compose compose up --abort-on-container-exit --exit-code-from harness
}

# The network of the machine, because npm may need its settings to reach a registry.
build_image() {
  docker build --network host --tag idemproof-ci/idemproof --build-arg "NODE_IMAGE=$IDEMPROOF_NODE_IMAGE" \
    --build-arg "TOXIPROXY_IMAGE=$IDEMPROOF_TOXIPROXY_IMAGE" .
}

# The second scenario needs Toxiproxy.
image_run() {
  mkdir -p "$work/project"
  docker run --rm --init --network none --volume "$work/project:/work" idemproof-ci/idemproof \
    run reference --quick --only duplicates-at-once,database-link && [ -f "$work/project/reports/latest/report.html" ]
}

# No line of /etc/passwd names this user.
rootless_run() {
  docker run --rm --init --network none --user 12345:12345 --cap-drop ALL idemproof-ci/idemproof \
    run reference --quick --only retry-after-answer
}

# The mounted repository belongs to another user.
git_in_image() {
  git init --quiet "$work/repository" &&
    docker run --rm --network none --user 12345:12345 --volume "$work/repository:/work" --entrypoint git \
      idemproof-ci/idemproof status
}

need_toxiproxy
install_tools
install_compose_plugin
start_engine
part "npm install testcontainers" install_testcontainers
part "images" .ci/images/build.sh "$work/images"
[ "$failed" -eq 0 ] || exit 1

export NODE_PATH=$work/packages/node_modules IDEMPROOF_TEST_CONTAINERS=on
export IDEMPROOF_POSTGRES_IMAGE=idemproof-ci/postgres:18 IDEMPROOF_NODE_IMAGE=idemproof-ci/node:20
export IDEMPROOF_TOXIPROXY_IMAGE=idemproof-ci/toxiproxy:2.12.0
# Inside a container, testcontainers expects published ports at the gateway. This engine publishes them on loopback.
[ ! -e /.dockerenv ] || export TESTCONTAINERS_HOST_OVERRIDE=127.0.0.1

part "container backends" container_tests dist/harness/service/containers
part "run reference --database container" retry_inconclusive container_run
has_plugin=$(docker compose version 2>/dev/null)
[ -z "$has_plugin" ] || part "start.compose" stack_tests
part "docker-compose.yml" retry_inconclusive composed_run
compose down --volumes >/dev/null 2>&1
part "docker build" build_image
part "a run in the built image" retry_inconclusive image_run
part "a run without root" retry_inconclusive rootless_run
part "Git in the built image" git_in_image
part "no container is left" nothing_left
[ "$failed" -eq 0 ] || exit 1
[ -n "$has_plugin" ] || skip "start.compose: found neither docker compose nor micromamba to install it"
