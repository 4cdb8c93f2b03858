#!/usr/bin/env bash
# Installs a tarball in an empty project and uses the API as a user would. Needs the npm registry and Linux.
set -euo pipefail
tarball=$(realpath "${1:?usage: try.sh <tarball from npm pack>}")
here=$(dirname "$(realpath "$0")")
project=$(mktemp -d)
trap 'rm -rf "$project"' EXIT
cp "$here"/{program.ts,matcher.spec.ts} "$project"
cd "$project"

install() { npm install --no-audit --no-fund --prefer-offline --loglevel error "$@"; }
ours() { node -p "'$1@' + require('idemproof/package.json').devDependencies['$1']"; }
compile() { node_modules/.bin/tsc --strict --module nodenext --target es2022 "$@"; }
fail() { echo "$1" >&2; exit 1; }
mark="IDEMPROOF_TEST_RUN=$project"
is_left() { grep -qsF "$mark" /proc/[0-9]*/environ; }

echo "A strict program compiles without other types, prints nothing, and leaves nothing running"
echo '{ "private": true, "type": "module" }' > package.json
install "$tarball"
install "$(ours typescript)"
[ ! -e node_modules/vitest ] || fail "the package installs vitest"
node -e "require.resolve('idemproof/harness/target.schema.json')"
compile --exactOptionalPropertyTypes program.ts
output=$(env "$mark" GITHUB_ACTIONS=true timeout 300 node program.js 2>&1) || fail "the program failed: $output"
[ -z "$output" ] || fail "the API printed: $output"
! is_left || fail "the program left a process running"

echo "The matcher has types, and works in a worker thread"
install "$(ours vitest)" "$(ours vite)" "$(ours @types/node)"
compile --noEmit --types node --lib esnext,dom matcher.spec.ts
env "$mark" timeout 300 node_modules/.bin/vitest run --pool threads
! is_left || fail "vitest left a process running"
