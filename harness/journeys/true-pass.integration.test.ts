// @module-tag toxiproxy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

const TIMEOUT_MS = 800_000;
/** The routes whose defects duplicate an operation that must happen once, or store a wrong quantity. */
const PROMISED = ["lessons", "hours", "notices", "extensions", "visits", "topups", "cards", "vouchers"];

async function studio(name: string, routes: readonly string[], env: Record<string, string> = {}) {
  const target = JSON.stringify({ ...studioTarget(routes.join(), env), name });
  const directory = await temporaryFiles({ "target.yaml": target });
  const run = async (...flags: string[]) => {
    const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", ...flags], { directory });
    const report: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
    const results = Object.fromEntries(
      (report.routes ?? []).map((one) => [one.route.replace(/.* \//, ""), one.result]),
    );
    const messages = report.invariants.flatMap(({ violations }) => violations.map(({ message }) => message));
    return { code: ran.code, output: ran.stdout + ran.stderr, results, messages };
  };
  return { run, snapshot: join(directory, "smoke.routes.yaml") };
}

test(
  "each defect of the studio fails or is a question, in the trial that is made for it",
  async () => {
    const routes = [
      "extensions",
      "parcels",
      "topups",
      "checkouts",
      "refunds",
      "cards",
      "vouchers",
      "comments",
      "rooms",
    ];
    const { output, results, messages } = await (await studio("broken-studio", routes)).run();
    expect(results, output).toMatchObject({ parcels: "inconclusive", comments: "inconclusive", rooms: "skip" });
    for (const cause of [
      // The time counts from the start of the trial, so it is a little shorter on a slow machine.
      /extensions, members.paid_until is <in (4 h|3 h 5\d min)>/,
      /topups with its duplicate .* members.balance is 160/,
      /refunds .*room for one more/,
      /cards with another amount, two successes for one key differ/,
      /cards .*the number of new rows in cards is 2/,
      /vouchers paused for 600 s .* new rows in cards is 2/,
    ])
      expect(messages).toContainEqual(expect.stringMatching(cause));
    expect(output).toContain("server error (500)");
  },
  TIMEOUT_MS,
);

test(
  "the repaired studio passes, and names what varies",
  async () => {
    const routes = ["extensions", "topups", "checkouts", "cards", "comments", "rooms"];
    const { code, output, results } = await (await studio("studio", routes, { FIXED: "1" })).run();
    expect([code, new Set(Object.values(results))], output).toEqual([0, new Set(["pass"])]);
    expect(output).toMatch(/checkouts \((\d+)\).*^ +\1 [^\n]*not compared, because it varies: members.balance/ms);
    expect(output).toContain("tickets (records of keys)");
  },
  TIMEOUT_MS,
);

// Tables in OWN_NAMES keep their real names.
// An ordinary effect in them must not excuse a defect in a table that is named like a log.
test.each([
  ["as logs", { NAMES: "logs" }],
  ["as logs beside plain tables", { NAMES: "logs", OWN_NAMES: "members,receipts,cards" }],
  ["as records of keys", { NAMES: "keys", OWN_NAMES: "receipts" }],
  ["without a meaning", { NAMES: "plain" }],
])(
  "with tables and columns named %s, no broken route passes",
  async (_, env) => {
    const { output, results } = await (await studio("broken-names", PROMISED, env)).run("--update-routes");
    for (const route of PROMISED) expect(results[route], `${route} in ${output}`).toMatch(/fail|inconclusive/);
  },
  TIMEOUT_MS,
);

test("a cache, a record of keys, and the tries of a job need no answer under any name", {
  tags: "redis",
  timeout: TIMEOUT_MS,
}, async () => {
  const { run } = await studio("studio", ["prices", "bookings"], { NAMES: "plain", REDIS_URL: "${redis}" });
  const { code, output, results } = await run();
  expect([code, results], output).toEqual([0, { prices: "skip", bookings: "pass" }]);
  expect(output).toMatch(/redis:tariff \(caches\).*redis:reply:\*.*\(records of keys\)/);
});

test(
  "a log is a note while the snapshot lists it, and a question without that name",
  async () => {
    const { run, snapshot } = await studio("studio", ["logins", "cards"], { FIXED: "1" });
    expect((await run("--update-routes")).code).toBe(0);
    const text = await readFile(snapshot, "utf8");
    expect(text).toContain("logs: [audit_log, sessions, teachers.last_login]");
    await writeFile(snapshot, text.replace("audit_log, ", ""));
    const { code, output } = await run();
    expect(code, output).toBe(3);
    expect(output).toContain("tables.ignore: [audit_log]");
    expect(output).toContain("sessions, teachers.last_login (logs in the snapshot)");
  },
  TIMEOUT_MS,
);
