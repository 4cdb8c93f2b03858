// @module-tag toxiproxy
import { randomUUID } from "node:crypto";
import { join } from "node:path";
import { expect, test } from "vitest";
import { shippedTargets } from "../../../../api/target/targets.ts";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import { writeJourneyOf } from "../../../../dev/testing/zoo-journey.ts";
import { reportSchema } from "../../../../report/report.ts";

const TIMEOUT_MS = 300_000;
const SERVER = join(import.meta.dirname, "../../../../dev/testing/key-life-server.js");
const OF_CALLS = "provider-throttles,declined-charge,disconnect-during-call";

async function run(routes: readonly string[], only: string, settings: object = {}, contract?: object) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", BANK_URL: "${dependency.bank}" };
  const target = {
    name: "broken-key-life",
    start: { command: `exec node ${SERVER}`, env, ready: "GET /health", replicas: 1 },
    dependencies: {
      bank: { key: { header: "Idempotency-Key" }, respond: { "POST /charges": { body: { id: "${id}" } } } },
    },
    journeys: { smoke: { file: "smoke.journey.yaml", environments: 1, ...settings } },
    contract,
  };
  const steps = routes.map((route) => ({
    request: { method: "POST", path: `/${route}`, headers: { "idempotency-key": randomUUID() }, body: {} },
  }));
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify(target),
    "smoke.journey.yaml": JSON.stringify({ steps }),
  });
  const flags = ["--quick", "--json", "--only", only, "--except", "each-write-refused"];
  const { stdout, code } = await idemproof(["run", ".", ...flags], { directory });
  const { routes: all = [] } = reportSchema.parse(JSON.parse(stdout));
  // The report lists the service's worker as not tested, unless a route of the journey gives it work.
  const rows = all.filter(({ route }) => route !== "JOB polls of runs");
  const wrong = rows.map(({ cells = [] }) =>
    cells
      .flatMap(({ situation, state }) => (state === "fail" || state === "undecided" ? `${situation}: ${state}` : []))
      .join(),
  );
  const got = (id: string) => rows.map(({ key }) => key?.checks.find(({ scenario }) => scenario === id)?.got);
  return { code, stdout, wrong, got, directory };
}

test(
  "a stored 429, an overlooked decline, and a key that a disconnect frees all fail",
  async () => {
    const { wrong, got } = await run(
      ["right", "stores-throttle", "overlooks-decline", "frees-on-disconnect"],
      OF_CALLS,
    );
    expect(wrong).toEqual(["", "errors: fail", "errors: fail", "errors: fail"]);
    expect(got("declined-charge")[0]).toBe("402");
  },
  TIMEOUT_MS,
);

test(
  "the lease and the retention are measured, and a key that is soon forgotten is a question",
  async () => {
    const { code, stdout, wrong, got } = await run(["right", "short-retention"], "expired-retention,expired-lease");
    expect([code, wrong]).toEqual([3, ["", "expiry: undecided"]]);
    expect([got("expired-lease"), got("expired-retention")]).toEqual([
      ["≤ 30 s", "≤ 30 s"],
      ["≤ 7 d", "≤ 2 min"],
    ]);
    expect(stdout).toContain("journeys.smoke.retentionMs: 90000");
  },
  TIMEOUT_MS,
);

test(
  "the times of a contract fail a long lease and a short retention",
  async () => {
    const contract = { extends: "neutral", leaseMs: 30_000, retentionMs: 604_800_000 };
    const { wrong, directory } = await run(
      ["right", "long-lease", "short-retention"],
      "expired-retention,expired-lease",
      {},
      contract,
    );
    expect(wrong).toEqual(["", "lease: fail", "expiry: fail"]);
    const { stdout } = await idemproof(["again"], { directory });
    expect(stdout).toContain("0 fixed, 2 failed again");
  },
  TIMEOUT_MS,
);

test.each([
  ["no", {}, "undecided"],
  ["a strict", { retentionMs: 86_400_000, afterDecline: "stored", afterFailedJob: "released" }, "fail"],
  ["a lenient", { retentionMs: 90_000, afterDecline: "released", afterFailedJob: "stored" }, ""],
])(
  "the end of a key is judged with %s answer",
  async (_, settings, state) => {
    const routes = ["right-job", "dead-job", "frees-on-decline", "short-retention"];
    const { wrong } = await run(routes, "late-calls-fail,declined-charge,expired-retention", settings);
    expect(wrong).toEqual(["", ...["errors", "errors", "expiry"].map((column) => state && `${column}: ${state}`)]);
  },
  TIMEOUT_MS,
);

async function verdictOf(id: string, only: string) {
  const directory = await temporaryFiles({});
  await writeJourneyOf((await shippedTargets()).find((one) => one.id === id)?.path ?? "", directory, true);
  const { stdout } = await idemproof(["run", ".", "--bail", "--json", "--only", only], { directory });
  return reportSchema.parse(JSON.parse(stdout)).verdict;
}

test.each([
  ["claim-not-durable", "database-crash", "fail"],
  ["region-decides", "retry-after-answer", "fail"],
  ["release-by-anyone", "expired-lease", "fail"],
  ["provider-key-from-payment", "same-key-other-resource", "fail"],
  ["disconnect-releases-key", "disconnect-during-call", "fail"],
  ["reference", `${OF_CALLS},database-crash,expired-retention,expired-lease`, "pass"],
])(
  "the life of a key in %s, with %s, is a %s",
  async (id, only, verdict) => {
    expect(await verdictOf(id, only)).toBe(verdict);
  },
  TIMEOUT_MS,
);

test("a journey's deadlock fails only the service that retries one statement", {
  tags: "mysql",
  timeout: TIMEOUT_MS,
}, async () => {
  expect(await verdictOf("statement-retried-alone", "database-errors")).toBe("fail");
  expect(await verdictOf("deadlock-retry", "database-errors")).toBe("pass");
});
