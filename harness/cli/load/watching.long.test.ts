import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeCreditTarget } from "../../dev/testing/credit-target.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { loadSchema } from "../../load/report/load-report.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-watching-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

/** Sends twice the service's capacity. `--lateness` is high, because a busy machine may delay the generator. */
const OVERLOAD = "--rate 40 --duration 2 --timeout 500 --lateness 60s --json";
const SQLITE = { DATABASE_URL: "${scratch}/credit.db" };

/** In the result, `repeated` is the service's own count of the keys whose side effect happened again. */
async function overloaded(env: Record<string, string>, ...args: string[]) {
  const folder = join(directory, String(++count));
  const [TRUTH, reports] = [join(folder, "truth"), join(folder, "reports")];
  await writeCreditTarget(folder, { ...env, TRUTH });
  const { code, stdout, stderr } = await idemproof([
    "load",
    folder,
    ...OVERLOAD.split(" "),
    ...args,
    "--report-dir",
    reports,
  ]);
  expect(stdout, stderr).not.toBe("");
  const keys = (await readFile(TRUTH, "utf8")).split("\n");
  const repeated = new Set(keys.filter((key, index) => keys.indexOf(key) < index)).size;
  return { code, reports, repeated, report: loadSchema.parse(JSON.parse(stdout)) };
}

describe.concurrent("a load without an effects query", { timeout: 240_000 }, () => {
  test.each([
    ["a credit that no marker names", { EFFECT: "credit", SHEDS: "yes" }, "wrong-total"],
    ["a mail that no marker names", { EFFECT: "plain-mail", ...SQLITE }, "extra-call"],
  ])("fails %s, if overload repeats it", async (_, env, kind) => {
    const { code, report, repeated } = await overloaded({ ...env, FENCED: "no" });
    expect([code, report.violations]).toMatchObject([1, [{ kind, harm: "twice" }]]);
    expect(report.judged.duplicated).toBeGreaterThanOrEqual(repeated / 2);
    expect(report.judged.duplicated).toBeLessThanOrEqual(repeated * 2);
  });

  test("counts each repeated charge, with evidence that check judges alike", async () => {
    const { code, report, repeated, reports } = await overloaded({ EFFECT: "charge", FENCED: "no", ...SQLITE });
    expect([code, report.judged.duplicated]).toEqual([1, repeated]);
    expect((await idemproof(["check", join(reports, report.violations[0]?.history ?? "")])).code).toBe(1);
  });

  test("passes the correct twin, and says what it watched", async () => {
    const { code, report } = await overloaded({ EFFECT: "credit", ...SQLITE });
    expect([code, report.reasons, report.watched?.tables]).toEqual([0, [], ["accounts", "orders"]]);
    expect(report.total.shed).toBeGreaterThan(0);
    expect(report.proof).toContainEqual(expect.objectContaining({ name: "orders", second: "fails" }));
    expect(report.headline[1]).toMatch(/^No duplicate in \d+ operations, in 2 tables\.$/);
  });

  test("does not pass, with --no-watch, what it has not watched", async () => {
    const { code, report } = await overloaded({ EFFECT: "credit", FENCED: "no", ...SQLITE }, "--no-watch");
    expect(report.watched).toMatchObject({ tables: [], omitted: [expect.stringContaining("--no-watch")] });
    expect(code).toBe(3);
  });
});

describe.concurrent("a load that refuses the write of a handler of Stripe's events", { timeout: 240_000 }, () => {
  const server = join(import.meta.dirname, "..", "..", "dev", "testing", "top-up-server.js");
  /** Sends no duplicates or retries, because a second delivery of an event would repair the lost write. */
  const load = "--rate 5 --duration 5 --mix duplicates=0,retries=0 --fault write-refused --timeout 30s --lateness 60s";

  test.each([
    ["fails a handler that swallows the error", "yes", 1, ["lost"]],
    ["passes one that lets the event come again", "", 0, []],
  ])("%s", async (_, SWALLOWS, expected, harms) => {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}", STRIPE_API_BASE: "${dependency.stripe}", SWALLOWS };
    const folder = await writeTargetFolder(join(directory, String(++count)), {
      start: { command: `exec ${process.execPath} ${server}`, env },
      dependencies: { stripe: { preset: "stripe", webhook: { route: "POST /hooks", secret: "whsec_example" } } },
      contract: { extends: "neutral" },
      effects: undefined,
    });
    const args = ["load", folder, ...load.split(" "), "--json", "--report-dir", join(folder, "reports")];
    const { code, stdout, stderr } = await idemproof(args);
    expect(stdout, stderr).not.toBe("");
    const { violations, notes } = loadSchema.parse(JSON.parse(stdout));
    expect(notes).toContain("the fault write-refused hit: an insert into credits");
    expect([code, violations.map(({ harm }) => harm)]).toEqual([expected, harms]);
  });
});
