import { join } from "node:path";
import { test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const SMOKE = `
for (const route of process.argv.slice(2)) {
  const headers = { "content-type": "application/json", "idempotency-key": crypto.randomUUID() };
  await fetch(process.env.IDEMPROOF_URL + "/" + route, { method: "POST", headers, body: '{"amount":1999,"build":7}' });
}`;

async function load(routes: string, options: string, env = {}) {
  const target = {
    name: "payments",
    start: {
      command: `exec node ${join(import.meta.dirname, "../../dev/testing/load-keys-server.js")}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}", ...env },
      ready: "GET /health",
      sandbox: false,
    },
    contract: { extends: "neutral", leaseMs: "1s" },
    journeys: { smoke: { command: `node smoke.mjs ${routes}` } },
  };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target), "smoke.mjs": SMOKE });
  const words = `load target.yaml --rate 10 --duration 6s --timeout 30s --lateness 60s --seed 7 --json ${options}`;
  const { stdout, stderr } = await idemproof(words.split(" "), { directory });
  return { report: JSON.parse(stdout || "{}"), output: stdout + stderr };
}

test("the load of a journey fails a locked key, a replay across payloads, and another user's response", {
  timeout: 300_000,
}, async ({ expect }) => {
  const options = "--fault write-refused --mix mismatches=30";
  const [broken, right] = await Promise.all([load("stuck loose mixed", options), load("strict lenient", options)]);
  const found = (invariant: string, route: string) =>
    expect.objectContaining({
      invariant,
      message: expect.stringContaining(`at POST /${route},`),
      key: expect.any(String),
    });
  expect(broken.report.violations, broken.output).toEqual(
    expect.arrayContaining([
      found("every-key-resolves", "stuck"),
      found("no-replay-across-mismatch", "loose"),
      found("distinct-keys-stay-distinct", "mixed"),
    ]),
  );
  expect(right.report, right.output).toMatchObject({
    violations: [],
    judged: { gaps: [] },
    load: { mix: { mismatches: 30 } },
  });
});

test("a load evicts the keys of Redis, and names a key that then took effect twice", {
  tags: "redis",
  timeout: 300_000,
}, async ({ expect }) => {
  const { report, output } = await load("cached", "--fault store-evicts", { REDIS_URL: "${redis}" });
  expect(report.violations?.[0], output).toMatchObject({ harm: "twice", key: expect.stringMatching(/^[\da-f-]{36}$/) });
});
