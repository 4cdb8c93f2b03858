/**
 * `npm run bench:stores` writes `reports/stores/`, the page that compares idempotency designs. It tests each design
 * with the faults of its store, and measures all designs in one bench. It uses the ordinary `run` and `bench` commands.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { benchSchema } from "../../load/bench/report/bench-report.ts";
import { type Report, reportSchema } from "../../report/report.ts";
import { APPROACHES, type Approach, DATABASE_CRASH, OBSERVED } from "./store-approaches.ts";
import { type RunResults, storesPage } from "./stores-page.ts";

const ROOT = fileURLToPath(new URL("../../../../", import.meta.url));
const MAIN = join(ROOT, "dist", "harness", "cli", "main.js");
const BENCH_FILES = ["bench.md", "percentiles.svg", "differences.svg", "storage.svg"];

const WHOLE_SECONDS = 300;
/** The time that `idemproof bench` needs for all approaches, in addition to the load itself. */
const BESIDE_LOAD_SECONDS = 110;
/** A shorter load has too few requests for a p90. A longer load adds little information. */
const LOAD_SECONDS = { min: 30, max: 60 };

const { values } = parseArgs({
  options: {
    rate: { type: "string", default: "60" },
    /** The duration of the load in seconds. By default, the load gets the time that remains of `WHOLE_SECONDS`. */
    duration: { type: "string" },
    seed: { type: "string", default: "1" },
    to: { type: "string", default: join(ROOT, "reports", "stores") },
  },
});

/** Runs the CLI and ignores its exit code. A failed run and an inconclusive bench also write a report. */
async function idemproof(...args: readonly string[]): Promise<void> {
  const child = spawn(process.execPath, [MAIN, ...args], { cwd: ROOT, stdio: ["ignore", "ignore", "inherit"] });
  await once(child, "close");
}

async function run({ name, path, isInPostgres }: Approach): Promise<RunResults> {
  const scenarios = OBSERVED.flatMap((one) => one.scenarios).filter((id) => id !== DATABASE_CRASH);
  // A quick run includes only one long scenario, so the database crash needs a run of its own.
  const parts = [scenarios, ...(isInPostgres ? [[DATABASE_CRASH]] : [])];
  const reports: Report[] = [];
  for (const [index, only] of parts.entries()) {
    const place = join(folder, `${name}-${index}`);
    await idemproof("run", path, "--quick", "--seed", values.seed, "--only", only.join(","), "--report-dir", place);
    reports.push(reportSchema.parse(JSON.parse(await readFile(join(place, "report.json"), "utf8"))));
  }
  return {
    scenarios: reports.flatMap((report) => report.scenarios),
    limits: reports.flatMap(({ limits = [] }) => limits),
  };
}

/** Gives the load the time that is left. On a busy machine the fault runs take longer, so the load is shorter. */
function loadSeconds(): string {
  const left = WHOLE_SECONDS - performance.now() / 1000 - BESIDE_LOAD_SECONDS;
  return String(Math.round(Math.min(LOAD_SECONDS.max, Math.max(LOAD_SECONDS.min, left))));
}

const folder = await mkdtemp(join(tmpdir(), "idemproof-stores-"));
try {
  const runs = new Map<string, RunResults>();
  for (const approach of APPROACHES) runs.set(approach.name, await run(approach));
  const load = ["--rate", values.rate, "--duration", values.duration ?? loadSeconds(), "--seed", values.seed];
  const benched = join(folder, "bench");
  await idemproof("bench", ...APPROACHES.map(({ path }) => path), ...load, "--report-dir", benched);
  const bench = benchSchema.parse(JSON.parse(await readFile(join(benched, "bench.json"), "utf8")));
  await mkdir(values.to, { recursive: true });
  for (const file of BENCH_FILES) await copyFile(join(benched, file), join(values.to, file));
  const page = storesPage({ command: "npm run bench:stores", runs, bench });
  await writeFile(join(values.to, "README.md"), page);
  process.stdout.write(`${page}\nwritten to ${join(values.to, "README.md")}\n`);
} finally {
  await rm(folder, { recursive: true, force: true });
}
