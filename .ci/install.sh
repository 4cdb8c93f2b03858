#!/usr/bin/env bash
# Installs the package in five ways, each with empty caches, and runs one scenario with it:
# from the tarball and from git in a project, with npx, with a global prefix, and as an ordinary user.
# The default run of CI has one of the three cheapest ways.
set -u
cd "$(dirname "$0")/.." || exit 1
. .ci/steps.sh

work=$(mktemp -d /tmp/idemproof-install-XXXXXX)
user=idemproof-guest
failed=0

clean_up() {
  [ "$(id -u)" = 0 ] && id "$user" >/dev/null 2>&1 && userdel "$user" >/dev/null 2>&1
  rm -rf "$work"
}
trap clean_up EXIT

# Other users must be able to enter the folder and to read the package.
chmod 755 "$work"
npm pack --silent --ignore-scripts --pack-destination "$work" >/dev/null || exit 1
package=$(ls "$work"/*.tgz)
chmod 644 "$package"

# No run below starts Python, so none would miss a hook.
diff <(find harness -name '*.py' -not -path 'harness/dev/*' | sort) \
  <(tar -tzf "$package" | sed -nE 's,^package/dist/(.*\.pyc?)$,\1,p' | sort) ||
  { echo "the tarball must have exactly the Python modules of harness/: see harness/dev/build.mjs" >&2; exit 1; }

# Runs a shell line in a new folder whose home, caches, and temporary files belong to it alone.
way() {
  local name=$1 line=$2 home
  home=$work/$(tr -c 'a-z\n' - <<<"$name")
  mkdir -p "$home/shop"
  local command=(env -u npm_lifecycle_event "HOME=$home" "npm_config_cache=$home/npm" "XDG_CACHE_HOME=$home/cache"
    npm_config_engine_strict=true npm_config_audit=false npm_config_fund=false "PATH=$home/bin:$PATH"
    bash -ec "cd '$home/shop' && npm init --yes >/dev/null && $line")
  if [ "$name" = "an ordinary user" ]; then
    chown -R "$user" "$home"
    command=(setpriv "--reuid=$user" "--regid=$(id -g "$user")" --clear-groups "${command[@]}")
  fi
  quiet_step "install: $name" retry_inconclusive "${command[@]}"
}

run="run reference --quick --only retry-after-answer --report-dir reports"

tarball() { way "a tarball" "npm install '$package' && npx idemproof $run"; }
with_npx() { way "npx" "npx --yes --package '$package' idemproof $run"; }
global() { way "a global prefix" "npm install --global --prefix '$work/a-global-prefix' '$package' && idemproof $run"; }

if is_part; then
  record left "the install: 4 of 5 ways, and the API in a TypeScript project"
  "$(one_of tarball with_npx global)"
  exit
fi

# The git URL compiles the project, so the other ways run beside it.
way "a git URL" "npm install --allow-git=root 'git+file://$PWD' && npx idemproof $run" &
from_git=$!
for one in tarball with_npx global; do "$one" || failed=1; done
# Without root, every way above ran as an ordinary user.
if [ "$(id -u)" = 0 ]; then
  id "$user" >/dev/null 2>&1 || useradd --no-create-home "$user"
  way "an ordinary user" "npm install '$package' && npx idemproof $run" || failed=1
fi
wait "$from_git" || failed=1
quiet_step "install: the API in a TypeScript project" bash harness/dev/consumer/try.sh "$package" || failed=1
exit "$failed"
