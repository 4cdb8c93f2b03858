/**
 * Builds the workflow step that decides how many shards the nightly run needs. It counts the snapshots' routes when it
 * runs, because `init --run` fills the snapshots after writing the workflow, and because services grow.
 */
import { dirname, join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { type Step, verbatim } from "./step.ts";

/** How many routes one shard gets. In a large product, a quick run of ten routes takes up to an hour. */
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
