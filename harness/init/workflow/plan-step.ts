/**
 * The step that decides how many shards a night needs. It counts the routes in the snapshots at that time, because
 * `init --run` fills them after it writes the workflow, and a service grows.
 */
import { dirname, join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { valueIn } from "../../target-file/file-value.ts";
import type { CiProject } from "./ci-project.ts";
import { type Step, verbatim } from "./step.ts";

/** A quick run of ten routes takes up to an hour in a large product. A full run gets five times as long. */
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
