/** Times two quick runs of a generated service with 100 tables, 10 routes, and a migration of 90 s. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { MAIN } from "../testing/command.ts";
import { generatedServer, SCHEMA, TEST } from "./generated-service.ts";

const ROUTES = 10;
const MIGRATION = `import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
if (!(await pool.query("select to_regclass('accounts') as name")).rows[0].name)
  await pool.query("select pg_sleep(90); " + ${JSON.stringify(SCHEMA)});
await pool.end();`;

const CASES = [
  { title: "a migration command", migrate: { migrate: "node migrate.mjs" }, setup: "" },
  { title: "a migration at the start", migrate: {}, setup: 'await import("./migrate.mjs");' },
];

for (const { title, migrate, setup } of CASES) {
  const project = await mkdtemp(join(tmpdir(), "idemproof-large-"));
  try {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
    const start = { ...migrate, command: "exec node server.mjs", env, ready: "GET /", readyMs: 120_000, sandbox: true };
    const journeys = { smoke: { command: `node test.mjs ${ROUTES} 1` } };
    await writeFile(join(project, "migrate.mjs"), MIGRATION);
    await writeFile(join(project, "server.mjs"), generatedServer(setup));
    await writeFile(join(project, "test.mjs"), TEST);
    await writeFile(join(project, "target.yaml"), JSON.stringify({ name: "large", start, journeys }));
    const [first, second] = [await timedRun(project), await timedRun(project)];
    const share = (second.whole / first.whole).toFixed(2);
    process.stdout.write(
      `${title}: the first run takes ${first.whole} s. The second has had all repeats and races after ${second.races} s, and ends after ${second.whole} s (${share} of the first)\n`,
    );
  } finally {
    await rm(project, { recursive: true, force: true });
  }
}

/** Returns the seconds until the races are done, and until the whole run ends. */
async function timedRun(project: string) {
  const from = performance.now();
  const seconds = (): number => Math.round((performance.now() - from) / 1000);
  const child = spawn(process.execPath, [MAIN, "run", "target.yaml", "--quick", "--verbose"], { cwd: project });
  let [output, races] = ["", 0];
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (text) => {
      output += text;
      if (races === 0 && output.includes(": errors: ")) races = seconds();
    });
  const [code] = await once(child, "close");
  assert.equal(code, 0, output);
  return { races, whole: seconds() };
}
