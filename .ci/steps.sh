# Runs, times, and counts the steps of CI. Results are lines in the file $IDEMPROOF_CI_RESULTS: "passed", "failed",
# "skipped", "retried", "left" (left out at this seed), "timed" (a step), or "file" (a test file), and then a name.

SKIPPED=77
INCONCLUSIVE=3
SLOWEST_FILES=15
# A step that takes turns runs at every fourth seed.
TURNS=4

begin() { IDEMPROOF_CI_RESULTS=$(mktemp) && export IDEMPROOF_CI_RESULTS; }
record() { echo "$*" >>"${IDEMPROOF_CI_RESULTS:-/dev/null}"; }
skip() { echo "skipped: $1"; exit "$SKIPPED"; }

# Does this run have only a seeded part of the slow checks?
is_part() { [ -n "${IDEMPROOF_CI_SEED:-}" ]; }

# Prints the argument that the seed draws. It changes once in a round of turns, so a step that takes turns meets each one.
one_of() { shift $((IDEMPROOF_CI_SEED / TURNS % $#)); echo "$1"; }

# is_turn <number below TURNS>
is_turn() { [ $((IDEMPROOF_CI_SEED % TURNS)) = "$1" ]; }

# step <name> <command…>: counts as one result, unless the command records the results of its parts.
step() {
  local step_name=$1 began=$SECONDS parts outcome
  shift
  parts=$(mktemp)
  echo "== $step_name"
  (export IDEMPROOF_CI_RESULTS=$parts; "$@")
  case $? in 0) outcome=passed ;; "$SKIPPED") outcome=skipped ;; *) outcome=failed ;; esac
  if grep -q '^failed ' "$parts"; then outcome=failed; fi
  grep -q "^$outcome " "$parts" || echo "$outcome $step_name" >>"$parts"
  printf 'timed %5d s  %-7s  %s\n' $((SECONDS - began)) "$outcome" "$step_name" >>"$parts"
  cat "$parts" >>"${IDEMPROOF_CI_RESULTS:-/dev/null}"
  rm -f "$parts"
  echo "== $step_name: $outcome, $((SECONDS - began)) s"
  [ "$outcome" != failed ]
}

# Prints the output of a step only if it fails, so that steps can run at the same time.
quiet_step() {
  local log status=0
  log=$(mktemp)
  if step "$@" >"$log" 2>&1; then tail -n 1 "$log"; else status=1; tail -n 100 "$log"; fi
  rm -f "$log"
  return "$status"
}

# For a run of a correct target. A stalled machine can leave it inconclusive. Every other exit code is final.
retry_inconclusive() {
  "$@"
  local status=$?
  [ "$status" = "$INCONCLUSIVE" ] || return "$status"
  record retried "$step_name: inconclusive"
  "$@"
}

summary() {
  local results=$IDEMPROOF_CI_RESULTS passed failed skipped
  passed=$(grep -c '^passed ' "$results")
  failed=$(grep -c '^failed ' "$results")
  skipped=$(grep -c '^skipped ' "$results")
  if grep -q '^file ' "$results"; then echo "== the slowest test files"; fi
  sed -n 's/^file //p' "$results" | sort -rn | awk -v most="$SLOWEST_FILES" 'NR <= most { printf "%5d s  %s\n", $1, $2 }'
  if grep -q '^left ' "$results"; then echo "== left out: \`.ci/run all\` runs these"; fi
  sed -n 's/^left /  /p' "$results" | sort -u
  echo "== summary, $SECONDS s$(is_part && echo ", IDEMPROOF_CI_SEED=$IDEMPROOF_CI_SEED")"
  sed -n 's/^timed //p' "$results"
  grep -E '^(skipped|retried|failed) ' "$results" | sort -r
  rm -f "$results"
  echo "$passed passed, $failed failed$([ "$skipped" = 0 ] || echo ", $skipped skipped")"
  [ "$failed" = 0 ] && [ $((passed + skipped)) -gt 0 ]
}
