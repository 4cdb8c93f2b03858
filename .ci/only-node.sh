#!/usr/bin/env bash
# Runs a command as on a machine with only Node.js. Idemproof looks for servers on PATH, in the sbin beside each folder
# of PATH, in its cache, and in its variables. The command gets new, empty ones.
set -eu

home=$(mktemp -d)
trap 'rm -rf "$home"' EXIT
mkdir "$home/bin"
# The real files, because the shims of version managers need their own PATH and home.
node=$(node -p process.execPath)
ln -s "$node" "$home/bin/node"
# Besides npm, only programs that every Linux and macOS has.
for program in npm sh awk cat grep ls mkfifo paste sed seq sleep sort tar tr xargs yes; do
  ln -s "$(PATH=${node%/*}:$PATH type -P "$program")" "$home/bin/$program"
done

# No server listens on port 1, so Toxiproxy cannot be downloaded either.
variables=("PATH=$home/bin" "HOME=$home" IDEMPROOF_TOXIPROXY_RELEASES=http://127.0.0.1:1 npm_config_offline=true
  npm_config_update_notifier=false)
for name in CI NO_COLOR TMPDIR IDEMPROOF_CI_RESULTS IDEMPROOF_CI_SEED IDEMPROOF_TEST_SKIPS IDEMPROOF_TEST_SEED; do
  [ -z "${!name:-}" ] || variables+=("$name=${!name}")
done
env -i "${variables[@]}" "$@"
