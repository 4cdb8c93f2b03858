import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { type Page, publishedServer } from "../../../dev/testing/published-server.ts";
import { type Report, reportSchema } from "../../../report/report.ts";

const SCENARIOS =
  "duplicates-at-once,retry-after-answer,other-payload-after-completion,look-alike-keys,missing-key,malformed-keys";
const error = (status: number) => ({ status, body: { error: "refused" } });
const PLAIN: Page = { header: "Idempotency-Key", inFlight: error(409) };

async function serve(page: Page) {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-contract-fit-"));
  const server = await publishedServer(page);
  onTestFinished(async () => {
    await server[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  });
  const read = (name: string): Promise<string> => readFile(join(directory, "reports", "latest", name), "utf8");
  const target = ["--url", server.url, "--request", "POST /orders", "--outcome", "/amount"];
  const body = ["--body", '{"amount":5,"reference":"${operation}"}'];
  const run = async (...args: readonly string[]) => {
    const size = ["--quick", "--no-minimise", "--responses-only", "--only", SCENARIOS];
    const ran = await idemproof(["run", ...target, ...body, ...size, ...args], { directory });
    return { ...ran, report: reportSchema.parse(JSON.parse(await read("report.json"))) };
  };
  return { directory, read, run };
}

test("a harmless service passes without a contract, and every report names the contract under which it passes", async () => {
  const { directory, read, run } = await serve({
    ...PLAIN,
    missing: error(400),
    compares: "payload",
    mismatch: error(422),
  });
  const { code, stdout, report } = await run();
  expect(code).toBe(0);
  expect(report.fit).toMatchObject({ harms: [], best: { contract: "ietf-07", verdict: "pass", differences: [] } });
  for (const text of [stdout, await read("report.md"), await read("report.html")])
    expect(text).toContain("with --contract ietf-07, these responses pass");
  const checked = await idemproof(["check", "reports/latest/history.ndjson", "--json"], { directory });
  expect((JSON.parse(checked.stdout) as Report).fit).toEqual(report.fit);
  const named = await run("--contract", "ietf-07");
  expect([named.code, named.report.fit]).toEqual([0, undefined]);
  expect((await run("--contract", "strict")).code).toBe(1);
});

test("the fit reads the marker of another contract, and leaves out the keys that it would not send", async () => {
  const { run } = await serve({
    ...PLAIN,
    compares: "payload",
    mismatch: error(400),
    storedKey: (key) => key.toLowerCase(),
    replay: (first) => ({ ...first, headers: { "idempotent-replayed": "true" } }),
  });
  const { best } = (await run()).report.fit ?? {};
  expect(best).toMatchObject({ contract: "stripe-v1", verdict: "pass", differences: [] });
  expect(best?.kept).toContain("replay-is-marked");
  expect((await run("--contract", "stripe-v1")).code).toBe(0);
});

test("the first response for another payload is harm, and the closest contract does not overlook it", async () => {
  const { report, stdout } = await (await serve(PLAIN)).run();
  expect(report.fit).toMatchObject({ harms: ["wrong-answer"], ietf: { overlooked: ["wrong-answer"] } });
  expect(report.fit?.best).toMatchObject({ verdict: "fail", overlooked: [] });
  expect(stdout).toContain("these responses fail only for the defects above");
});

test("no contract fits a service that ignores the header", async () => {
  const { report, stdout } = await (await serve({ header: "X-Other-Key" })).run();
  expect(report.fit?.best).toBeNull();
  expect(stdout).toMatch(/judged only harm[\s\S]*no published contract fits/);
  expect(report.fit?.neutral.verdict).toBe("fail");
});
