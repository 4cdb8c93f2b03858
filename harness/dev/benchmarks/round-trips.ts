/**
 * Counts Idemproof's queries and socket writes per play (one execution of a trial). The service does not poll, so the
 * counts hardly depend on the machine. Usage: `node dist/harness/dev/benchmarks/round-trips.js`.
 */
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "../../cli/run.ts";
import { generatedServer, SCHEMA, TEST } from "./generated-service.ts";
import { playsIn } from "./play-count.ts";
import { countTrips, type Trips } from "./trip-counter.ts";

/** The benchmark fails above these limits, which are about a third higher than the measured counts. */
const PER_PLAY_MAX: Trips = { queries: 14, writes: 40 };

const directory = await mkdtemp(join(tmpdir(), "idemproof-round-trips-"));
try {
  const [target, reportDir] = [join(directory, "target.yaml"), join(directory, "reports")];
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const journeys = { smoke: { command: "node test.mjs 2 1" } };
  await writeFile(join(directory, "server.mjs"), generatedServer(`await pool.query(${JSON.stringify(SCHEMA)});`));
  await writeFile(join(directory, "test.mjs"), TEST);
  await writeFile(target, JSON.stringify({ name: "generated", start, journeys }));
  const words = [target, "--quick", "--seed", "1", "--report-dir", reportDir];
  const trips = await countTrips(() => runCommand().parseAsync(words, { from: "user" }));
  assert(!process.exitCode, "the run must pass");
  const plays = await playsIn(join(reportDir, "history.ndjson"));
  for (const kind of ["queries", "writes"] as const) {
    const perPlay = trips[kind] / plays;
    process.stdout.write(`${kind}: ${perPlay.toFixed(1)} for each of ${plays} plays (limit: ${PER_PLAY_MAX[kind]})\n`);
    if (perPlay === 0 || perPlay > PER_PLAY_MAX[kind]) process.exitCode = 1;
  }
} finally {
  await rm(directory, { recursive: true, force: true });
}
