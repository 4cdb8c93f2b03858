/** Times quick runs of generated journeys, one after another: `npm run bench:journeys`. */
import assert from "node:assert/strict";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Report } from "../../report/report.ts";
import { idemproof } from "../testing/command.ts";
import { generatedServer, SCHEMA, TEST } from "./generated-service.ts";

const CASES = [
  { title: "3 routes", routes: 3, calls: 1, flags: [] },
  { title: "30 routes", routes: 30, calls: 1, flags: [] },
  { title: "one of 30 routes", routes: 30, calls: 1, flags: ["--route", "x".repeat(30)] },
  { title: "one route, called 200 times", routes: 1, calls: 200, flags: [] },
];

const directory = await mkdtemp(join(tmpdir(), "idemproof-journeys-"));
try {
  await writeFile(join(directory, "server.mjs"), generatedServer(`await pool.query(${JSON.stringify(SCHEMA)});`));
  await writeFile(join(directory, "test.mjs"), TEST);
  let firstMs: number | undefined;
  for (const { title, routes, calls, flags } of CASES) {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
    const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
    const journeys = { smoke: { command: `node test.mjs ${routes} ${calls}` } };
    await writeFile(join(directory, "target.yaml"), JSON.stringify({ name: "generated", start, journeys }));
    const from = performance.now();
    const ran = await idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
    const ms = performance.now() - from;
    assert.equal(ran.code, 0, ran.stdout + ran.stderr);
    firstMs ??= ms;
    const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
    const tested = `${report.watched?.groups?.length} tested, ${report.attempts} requests`;
    process.stdout.write(
      `${title}: ${(ms / 1000).toFixed(1)} s, ${(ms / firstMs).toFixed(1)} times the first (${tested})\n`,
    );
  }
} finally {
  await rm(directory, { recursive: true, force: true });
}
