#!/usr/bin/env bash
# The step of action.yml: installs Idemproof and runs it. Its exit code decides. On GitHub, the run itself writes the
# annotations and the job summary.
set -euo pipefail

# Only Idemproof uses the Node.js of the action. The service and later steps keep the PATH of the job.
[ -z "${IDEMPROOF_JOB_PATH:-}" ] || echo "$IDEMPROOF_JOB_PATH" >>"$GITHUB_PATH"

place=$RUNNER_TEMP/idemproof
mkdir -p "$place"

# xargs reads quotes as a shell does, and runs nothing of what they contain.
arguments=()
if [[ ${IDEMPROOF_ARGUMENTS:-} =~ [^[:space:]] ]]; then
  if ! xargs printf '%s\0' <<<"$IDEMPROOF_ARGUMENTS" >"$place/arguments"; then
    echo "::error::The input 'arguments' has an open quote. Close each quote on the line that opens it." >&2
    exit 2
  fi
  while IFS= read -r -d '' argument; do arguments+=("$argument"); done <"$place/arguments"
fi

if [ -n "${IDEMPROOF_VERSION:-}" ]; then
  # An action that a workflow names by its path has no repository but its own clone.
  origin=file://$(cd "$GITHUB_ACTION_PATH" && pwd)
  [ -z "${IDEMPROOF_REPOSITORY:-}" ] || origin=$GITHUB_SERVER_URL/$IDEMPROOF_REPOSITORY.git
  if ! npm install --prefix "$place" --no-audit --no-fund --allow-git=root "git+$origin#$IDEMPROOF_VERSION"; then
    echo "::error::The input 'version' cannot be installed from $origin. Name a tag or commit that git can read there, or remove the input." >&2
    exit 2
  fi
  program=$place/node_modules/idemproof/dist/harness/cli/main.js
else
  program=$GITHUB_ACTION_PATH/dist/harness/cli/main.js
  # The checkout of the action has no packages and no build yet.
  [ -f "$program" ] || (cd "$GITHUB_ACTION_PATH" && npm ci --no-audit --no-fund)
fi

node=$(command -v node)
export PATH=${IDEMPROOF_JOB_PATH:+$IDEMPROOF_JOB_PATH:}$PATH
exec "$node" "$program" run "$IDEMPROOF_TARGET" --report-dir "$place/reports" ${arguments[@]+"${arguments[@]}"}
