/**
 * Counts what the plays of a quick run were spent on. A play that is neither a trial nor the first baseline of its
 * sequence is overhead: a repeated baseline, a control run, or a probe.
 * Usage: `node dist/harness/dev/benchmarks/plays.js [history.ndjson]`. Without a history, it runs an example service.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "../../cli/run.ts";
import { readHistory } from "../../history/read-history.ts";
import { routeGroupsIn } from "../../model/run/route-group.ts";
import { playsIn } from "./play-count.ts";

/** The benchmark fails above this share, which is a little higher than that of its example. */
const OVERHEAD_MAX = 0.5;

async function overheadIn(path: string): Promise<number> {
  const groups = routeGroupsIn((await readHistory(path)).scenarios);
  const trials = groups.flatMap((group) => group.trials.filter(({ kind }) => kind !== "clean")).length;
  // The story of a further environment ends with the name of its recording.
  const baselines = new Set(
    groups.flatMap(({ name, trials: all }) =>
      all
        .filter(({ kind, sent }) => kind === "clean" && sent.length > 0)
        .map(({ sent, story = "" }) => JSON.stringify([name, sent, story.replace(/ in the recording of .*/, "")])),
    ),
  ).size;
  const plays = await playsIn(path);
  const overhead = plays - trials - baselines;
  process.stdout.write(
    `${plays} plays with a request: ${trials} trials, ${baselines} first baselines, and ${overhead} others (${Math.round((100 * overhead) / plays)} %)\n`,
  );
  return overhead / plays;
}

const [given] = process.argv.slice(2);
if (given === undefined) {
  const reportDir = await mkdtemp(join(tmpdir(), "idemproof-plays-"));
  try {
    const words = ["targets/examples/rides/target.yaml", "--quick", "--seed", "1", "--report-dir", reportDir];
    await runCommand().parseAsync(words, { from: "user" });
    assert(!process.exitCode, "the run must pass");
    if ((await overheadIn(join(reportDir, "history.ndjson"))) > OVERHEAD_MAX) process.exitCode = 1;
  } finally {
    await rm(reportDir, { recursive: true, force: true });
  }
} else await overheadIn(given);
