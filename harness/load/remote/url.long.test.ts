/** `load --url` and `bench --url` at the sandbox of a provider. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { SANDBOX_TOKEN, type SandboxOptions, startSandbox } from "../../dev/testing/hosted-sandbox.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const OPTIONS = { timeout: 300_000 };

async function atSandbox(words: string, options: SandboxOptions) {
  using sandbox = await startSandbox(options);
  const curl = `curl ${sandbox.url}/payments -H 'Authorization: Bearer ${SANDBOX_TOKEN}' -d amount=1999 -d currency=usd`;
  const args = [...`${words} --seed 7 --timeout 30s --lateness 60s --json`.split(" "), "--curl", curl];
  const { code, stdout, stderr } = await idemproof([...args, "--effects", "GET /payments"], {
    directory: await temporaryFiles({}),
  });
  return { code, output: stdout + stderr, report: JSON.parse(stdout || "{}"), truth: sandbox.truth };
}

test("a load goes beyond the rate limit, keeps its cap, and lists what it has created", OPTIONS, async ({ expect }) => {
  const words = "load --rate-limit 15/s --rate 100 --max-objects 90";
  const { code, output, report, truth } = await atSandbox(words, { limit: 15, hasOthers: true });
  expect(code, output).toBe(0);
  expect(output).toContain("at most 90 new objects");
  expect(output).toContain("went beyond the rate limit");
  expect(output).not.toContain(SANDBOX_TOKEN);
  expect(report.spent.writes).toBeLessThanOrEqual(90);
  expect(report.spent.writes + report.spent.reads).toBe(truth.requests);
  expect(report.spent.created.toSorted()).toEqual(truth.created.toSorted());
});

test("a load fails duplicates that only the list shows", OPTIONS, async ({ expect }) => {
  const { output, report } = await atSandbox("load --rate 20 --duration 1s", { defect: "race", latencyMs: 150 });
  expect(report.violations?.[0], output).toMatchObject({ harm: "twice" });
});

test("a bench finds its baseline, and times no throttled request", OPTIONS, async ({ expect }) => {
  const { output, report, truth } = await atSandbox("bench --rate 100 --duration 0.6", { limit: 20, latencyMs: 50 });
  const [target] = report.targets ?? [];
  expect(target, output).toMatchObject({ verdict: "pass", comparedWith: "baseline", booksNote: null });
  expect(output).not.toContain(SANDBOX_TOKEN);
  expect(target.spent.throttled).toBe(truth.throttled);
  expect(target.spent.created.toSorted()).toEqual(truth.created.toSorted());
  for (const { left, samples, throttled = 0, strayed } of target.classes)
    if (left === null) expect([samples + throttled, strayed]).toEqual([15, 0]);
});

test("without a list, a bench does not pass a service that ignores its keys", OPTIONS, async ({ expect }) => {
  const server = createServer((_, response) => response.end(JSON.stringify({ made: { ref: crypto.randomUUID() } })));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const words = `bench --url ${url} --rate 100 --max-objects 48 --lateness 60s --request`.split(" ");
  const ran = await idemproof([...words, "POST /orders"], { directory: await temporaryFiles({}) }).finally(() =>
    server.close(),
  );
  expect([ran.code, ran.stdout], ran.stderr).toEqual([3, expect.stringContaining("may have run again")]);
});

test("a dry run gives the bound and sends nothing", OPTIONS, async ({ expect }) => {
  const { report, truth } = await atSandbox("load --max-objects 60 --dry-run", {});
  expect([report.bound.writes, truth.requests]).toEqual([60, 0]);
});

test.for([
  ["load --rate 20 --duration 1s", "race"],
  ["bench --rate 100 --duration 0.6", "always"],
] as const)(
  "without a marker, %s tells duplicates from the rows of others",
  OPTIONS,
  async ([words, defect], { expect }) => {
    const options = { hasNoText: true, hasOthers: true, latencyMs: 100 };
    const [correct, broken] = await Promise.all([atSandbox(words, options), atSandbox(words, { ...options, defect })]);
    expect(correct.code, correct.output).toBe(0);
    expect([broken.code, broken.output]).toEqual([1, expect.stringContaining("at-most-one-effect")]);
  },
);

test("without a marker, a shard stops before its traffic", OPTIONS, async ({ expect }) => {
  const { code, output } = await atSandbox(
    `load --rate 20 --duration 1s --shard 1/2 --start-at ${new Date(Date.now() + 240_000).toISOString()}`,
    { hasNoText: true },
  );
  expect([code, output]).toEqual([2, expect.stringContaining("shards cannot tell their rows apart")]);
});
