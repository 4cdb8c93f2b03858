/**
 * Builds the workflow step that decides into how many parallel jobs (shards) the nightly run is split. The step counts
 * the routes in the snapshot files each time it runs. A fixed number would be wrong, because `init --run` fills those
 * files after it has written the workflow, and because a service gains routes over time.
 */
import { dirname, join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { type Step, verbatim } from "./step.ts";

/** How many routes one parallel CI job (a shard) tests. In a large service, ten take up to an hour with `--quick`. */
const ROUTES_PER_SHARD = 10;

/** Builds the step whose output `shards` is a list such as `[1,2,3]`. Without snapshots, there is one shard. */
export function planStep({ journeys, target, file }: CiProject): Step {
  const snapshots = journeys.map((journey) => {
    const snapshot = valueIn(target, ["journeys", journey, "snapshot"]);
    const name = snapshotNameOf(journey, typeof snapshot === "string" ? { snapshot } : {});
    return verbatim(shellWord(join(dirname(file), name)));
  });
  return {
    id: "plan",
    name: "Count the shards",
    run: [
      `routes=$(grep -hsE '^"?[A-Z]+ /' -- ${snapshots.join(" ") || "/dev/null"} | grep -cv ': untested' || true)`,
      "count=$((routes > 0 ? (routes - 1) / ROUTES_PER_SHARD + 1 : 1))",
      'echo "shards=[$(seq "$count" | paste -sd, -)]" >> "$GITHUB_OUTPUT"',
    ].join("\n"),
    env: { ROUTES_PER_SHARD: String(ROUTES_PER_SHARD) },
  };
}
