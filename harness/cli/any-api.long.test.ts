import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { PayoutService, TOKEN_BEGINNING, type Trait } from "../dev/testing/payout-service.ts";
import type { Report } from "../report/report.ts";

const root = await mkdtemp(join(tmpdir(), "idemproof-any-api-"));
afterAll(() => rm(root, { recursive: true, force: true }));

const RETRIES = "retry-after-answer";
const FIELDS = "each-field-changed,equal-spellings,validation-error";

function fileOf(url: string, traits: readonly Trait[], pending: object): object {
  const isXml = traits.includes("xml");
  const field = (name: string): string => (isXml ? `<${name}>(.*?)</${name}>` : `/${name}`);
  const amount = isXml ? field("amount") : "amount";
  const body = isXml
    ? "<pay><account>${account}</account><amount>1999</amount><reference>${operation}</reference></pay>"
    : { account: "${account}", amount: 1999, reference: "${operation}" };
  const final = { pointer: field("state"), values: ["done", "failed"] };
  return {
    name: traits.every((trait) => ["form", "xml", "jobs"].includes(trait)) ? "payouts" : "broken-payouts",
    urls: [url],
    callers: {
      alice: {
        login: { request: { path: "/token" }, token: field("token") },
        setup: { account: { request: { path: "/accounts" }, value: field("id") } },
      },
    },
    operations: {
      pay: {
        request: { method: "POST", path: "/payouts", [traits.includes("form") ? "form" : "body"]: body },
        success: [201],
        outcome: [field("amount")],
        equal: [{ [amount]: "1999.00" }],
        invalid: { [amount]: -1 },
        invalidStatus: [400],
        ...(traits.includes("jobs") && { pending: { final, withinMs: 1_000, ...pending } }),
      },
    },
    contract: {
      extends: "strict",
      replay: { body: traits.includes("jobs") ? "current-state" : "verbatim", marker: null, headers: [] },
      stored: { validation: ["released"] },
    },
    effects: { http: "GET /ledger", rows: "/rows", columns: { operation: "/reference", amount: "/amount" } },
  };
}

/** Runs the service. Also checks that no output has a token, and that the other host in its links gets no request. */
async function run(traits: readonly Trait[], only: string, pending: object = {}) {
  await using service = new PayoutService(traits);
  await using otherHost = new PayoutService([]);
  service.publicOrigin = await otherHost.listen();
  const folder = await mkdtemp(join(root, "run-"));
  await writeFile(join(folder, "target.yaml"), JSON.stringify(fileOf(await service.listen(), traits, pending)));
  const { code, stdout, stderr } = await idemproof([
    "run",
    folder,
    "--only",
    only,
    "--seed",
    "1",
    "--report-dir",
    join(folder, "out"),
  ]);
  const read = (name: string): Promise<string> => readFile(join(folder, "out", name), "utf8");
  const report: Report | null = code === 2 ? null : JSON.parse(await read("report.json"));
  expect(stdout + stderr + (report && (await read("history.ndjson")))).not.toContain(TOKEN_BEGINNING);
  expect(otherHost.requests).toBe(0);
  const violated = report?.invariants.flatMap(({ id, verdict }) => (verdict === "fail" ? id : []));
  return { code, output: stdout + stderr, violated, folder };
}

test.concurrent.each<[Trait[], object]>([
  [["form"], {}],
  [["jobs"], {}],
  [["jobs", "xml"], { follow: "body:<id>(.*?)</id>", path: "/jobs/${job}" }],
])("a correct service with %j passes, although its tokens expire", async (traits, pending) => {
  const { code, output } = await run(traits, `${RETRIES},${FIELDS},other-credential`, pending);
  expect(code, output).toBe(0);
});

test.concurrent.each<[Trait[], string, string]>([
  [["keys-of-tokens"], "at-most-one-effect", "other-credential"],
  [["form", "amount-rounded"], "no-replay-across-mismatch", FIELDS],
  [["xml", "amount-rounded"], "no-replay-across-mismatch", FIELDS],
  [["jobs", "key-ends-with-job"], "replay-is-identical", RETRIES],
  [["jobs", "unnamed-second-job"], "at-most-one-effect", RETRIES],
  [["jobs", "endless-jobs"], "every-key-resolves", RETRIES],
  [["jobs", "failed-with-effect"], "no-effect-without-acceptance", RETRIES],
  [["jobs", "done-without-effect"], "acknowledged-effect-exists", RETRIES],
  [["jobs", "vanishing-jobs"], "acknowledged-effect-exists", RETRIES],
])("a service with %j violates %s", async (traits, invariant, only) => {
  const { violated, output } = await run(traits, only);
  expect(violated, output).toContain(invariant);
});

test.concurrent("jobs whose state cannot be read make a run inconclusive, and a bench refuses jobs", async () => {
  const { code, output, folder } = await run(["jobs", "unreadable-jobs"], RETRIES);
  expect(code, output).toBe(3);
  expect((await idemproof(["bench", folder])).stderr).toContain("`bench` does not follow jobs");
});

test.concurrent("a wrong `follow` ends the run before its first scenario", async () => {
  const { code, output } = await run(["jobs"], RETRIES, { follow: "body:/url" });
  expect(code).toBe(2);
  expect(output).toContain("names no job at body:/url");
});

test.concurrent("a report says so if every login gives the same token", async () => {
  expect((await run(["constant-token"], "other-credential")).output).toContain("returned the same token");
});
