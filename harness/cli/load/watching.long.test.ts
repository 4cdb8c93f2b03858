import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { writeCreditTarget } from "../../dev/testing/credit-target.ts";
import { loadSchema } from "../../report/load-report.ts";

const directory = await mkdtemp(join(tmpdir(), "idemproof-watching-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

/** Twice the capacity of the service. A busy machine may make the generator late, and these tests are not about that. */
const OVERLOAD = "--rate 40 --duration 2 --timeout 500 --lateness 60s --json";
const SQLITE = { DATABASE_URL: "${scratch}/credit.db" };

/** `repeated`: the service's own count of the keys whose side effect happened again. */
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
