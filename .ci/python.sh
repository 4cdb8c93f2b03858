#!/usr/bin/env bash
# Checks the lint, the format, the types, and the oldest version of the Python that runs in the processes of users.
#
#   .ci/python.sh [--fix]   With --fix, Ruff first formats the files and repairs what it can.
set -u
cd "$(dirname "$0")/.." || exit 1

[[ $* =~ ^(--fix)?$ ]] || { echo ".ci/python.sh: found $*, expected --fix or no argument" >&2; exit 2; }

pins=.ci/python/requirements.txt
tools=node_modules/.cache/python-tools
if ! cmp -s $pins $tools/installed.txt; then
  python3 -m venv --clear $tools && $tools/bin/pip install --quiet --disable-pip-version-check -r $pins ||
    { echo ".ci/python.sh: cannot install $pins. It needs Python 3.11 or later with venv, and PyPI" >&2; exit 2; }
  cp $pins $tools/installed.txt
fi

export RUFF_NO_CACHE=true
files=($(find harness -name '*.py' -not -path 'harness/dev/*'))
if [ $# = 1 ]; then
  $tools/bin/ruff check --quiet --fix-only "${files[@]}"
  $tools/bin/ruff format --quiet "${files[@]}"
fi

status=0
$tools/bin/ruff check "${files[@]}" || status=1
$tools/bin/ruff format --diff "${files[@]}" || status=1
$tools/bin/mypy --config-file .ci/python/mypy.ini --cache-dir $tools/mypy-cache "${files[@]}" || status=1

# Ruff and mypy do not know versions as old as those that a user's service may have.
runs_on() { $tools/bin/vermin --no-tips --violations --processes=1 "--target=$1-" "${@:2}" || status=1; }
runs_on 3.7 "${files[@]}"
# The hook for suites checks that register_at_fork exists.
runs_on 3.5 --exclude os.register_at_fork --eval-annotations --exclude-regex idemproof_lines "${files[@]}"
exit $status
