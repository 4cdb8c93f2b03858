// @module-tag toxiproxy
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import { KEY_SITUATIONS } from "../../../model/run/key-checks.ts";
import { comparedWith, knownFileOf } from "../../../report/known.ts";
import type { KnownFailure } from "../../../report/known-file.ts";
import { reportSchema } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/promises-server.js");

/** The first user sends a request to each route, and each other user one to the first route. */
async function run(
  routes: readonly string[],
  more: object,
  flags: readonly string[],
  users = ["alice", "bob"],
  header = "idempotency-key",
) {
  const step = (user: string | undefined, route: string | undefined) => ({
    request: {
      path: `/${route}`,
      headers: { authorization: `Bearer ${user}-token`, [header]: randomUUID() },
      body: { item: "book", amount: 1999 },
    },
  });
  const steps = [
    ...routes.map((route) => step(users[0], route)),
    ...users.slice(1).map((user) => step(user, routes[0])),
  ];
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", KEY_HEADER: header };
  const start = { command: `exec "${process.execPath}" "${SERVER}"`, env, ready: "GET /" };
  const directory = await temporaryFiles({
    "target.yaml": JSON.stringify({ name: "promises", start, journeys: { smoke: { file: "a.yaml" } }, ...more }),
    "a.yaml": JSON.stringify({ steps }),
  });
  const ended = await idemproof(["run", ".", "--quick", ...flags], { directory });
  const read = (name: string) => readFile(join(directory, "reports/latest", name), "utf8");
  return { ...ended, directory, read, report: reportSchema.parse(JSON.parse(await read("report.json"))) };
}

test("each route that breaks a promise fails by the check that an operation would fail, and the correct one passes", async () => {
  const broken = {
    headers: "replay-is-identical",
    "in-flight": "duplicates-get-a-promised-answer",
    mismatch: "no-replay-across-mismatch",
    rounding: "no-replay-across-mismatch",
    missing: "missing-key-is-rejected",
    malformed: "malformed-key-is-rejected",
    case: "distinct-keys-stay-distinct",
    scope: "scopes-are-isolated",
    validation: "error-policy-is-kept",
    failure: "error-policy-is-kept",
  };
  // Some scenario ids are excluded, because they would also select the slow trials with faults and breakpoints.
  const flags = [
    "--only",
    Object.keys(KEY_SITUATIONS).join(),
    "--except",
    "each-write-refused,orders-of-equal-requests,expired-lease",
  ];
  const { report, stdout, directory, read } = await run(
    ["orders", ...Object.keys(broken)],
    { contract: "strict" },
    flags,
  );
  const rows = new Map(report.routes?.map((one) => [one.route, one]));
  expect(rows.get("POST /orders")).toMatchObject({ result: "pass" });
  for (const [route, check] of Object.entries(broken))
    expect(rows.get(`POST /${route}`), route).toMatchObject({ result: "fail", reason: expect.stringContaining(check) });
  expect(stdout).toContain("contract strict");
  for (const name of ["report.html", "report.md", "junit.xml"])
    expect(await read(name)).toContain("the test does not say which query changes the outcome");

  // An entry in the known-failures file excuses only one check on one route, and only with the same response.
  const known = knownFileOf([report]);
  const newBeside = (edit: (one: KnownFailure) => KnownFailure | []) =>
    comparedWith(report, [{ ...known, failures: known.failures.flatMap(edit) }]).new;
  expect(newBeside((one) => one)).toEqual([]);
  expect(newBeside((one) => (one.operation === "POST /failure" ? [] : one))).toContainEqual(
    expect.objectContaining({ operation: "POST /failure", invariant: "error-policy-is-kept" }),
  );
  expect(newBeside((one) => ({ ...one, differs: one.differs?.replace("423", "425") }))).toContainEqual(
    expect.objectContaining({ operation: "POST /in-flight", differs: "unpromised-response 423" }),
  );

  const missing = report.invariants.find(({ id }) => id === "missing-key-is-rejected")?.violations[0];
  expect(missing).toMatchObject({ operation: "POST /missing", scenario: "missing-key" });
  const replay = await idemproof(["again", "reports/latest", missing?.id ?? "", "--times", "1"], { directory });
  expect(replay.stdout).toContain("failed again in 1 of 1");
}, 240_000);

test("a status that may have another meaning is no pass, also if another route has the right one", async () => {
  const flags = [
    "--only",
    "other-payload-after-completion,duplicates-against-slow-handler",
    "--except",
    "orders-of-equal-requests",
  ];
  const { report } = await run(["orders", "mismatch", "throttle"], { contract: "ietf-07" }, flags);
  expect(report.verdict).toBe("inconclusive");
  expect(report.routes).toMatchObject([
    { result: "pass" },
    { result: "inconclusive", reason: expect.stringContaining("gets 400") },
    { result: "inconclusive", reason: expect.stringContaining("gets 429") },
  ]);
  const open = report.routes?.map(({ cells = [] }) => cells.find(({ state }) => state === "undecided")?.situation);
  expect(open).toEqual([undefined, "payload", "at-once"]);
});

test("without a contract, a run says what the service does and what it could not try, and only harm fails", async () => {
  const flags = ["--only", "duplicates-against-slow-handler,missing-key,same-key-other-caller"];
  const { report, stdout, stderr } = await run(["in-flight"], { size: "small" }, flags, ["alice"]);
  expect(report).toMatchObject({ verdict: "pass", invariants: [{ id: "ends-as-clean-sequence" }] });
  expect(stdout).toMatch(/a duplicate in flight +423 +POST \/in-flight\n +no key +400 /);
  expect(stdout).toMatch(/another user +not checked: the test has one user/);
  expect(stdout).toContain("--only limited the run to these kinds of trials: repeats, held duplicates, other users");
  expect(stderr).toContain("`size` has no effect");
});

test("the key is where the contract says, whatever its name", async () => {
  const contract = { extends: "strict", key: { placement: { header: "X-Once" } } };
  const { report } = await run(["headers"], { contract }, ["--only", "retry-after-answer"], ["alice"], "x-once");
  expect(report.invariants.filter(({ verdict }) => verdict === "fail")).toMatchObject([{ id: "replay-is-identical" }]);
});
