import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

async function harbour(routes: string, env: Record<string, string>, ...flags: string[]) {
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(studioTarget(routes, env, "harbour")) });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--report-dir", "out", ...flags], { directory });
  const report: Report = JSON.parse(await readFile(join(directory, "out", "report.json"), "utf8"));
  const lines = (report.routes ?? []).flatMap(({ route, cells = [] }) =>
    cells.flatMap(({ situation, candidates = [] }) =>
      candidates.map(({ id, state, rule }) =>
        `${route} ${situation}, ${rule ?? state}: ${id}`.replace(/(POST|PUT) \/(boats\/:id\/)?/g, ""),
      ),
    ),
  );
  return { code: ran.code, output: ran.stdout + ran.stderr, lines };
}

test("harmless edits, a view, a check inside a write, and many reads hide no defect", async () => {
  const only = ["--only", "distinct-keys-at-once,database-errors"];
  const routes = ["depart", "berths", "fuel"].flatMap((one) => ["--route", `/${one}`]);
  const { code, output, lines } = await harbour(
    "name,flag,colour,depart,scrap,berths,fuel",
    { BROKEN: "1" },
    ...only,
    ...routes,
  );
  expect(code, output).toBe(1);
  expect(lines).toContain("depart races, failed: depart with scrap for the same object before the write to departures");
  expect(lines).toContain("berths races, failed: berths with berths with a new key before the commit of berths");
  expect(lines).toContain("fuel errors, failed: fuel with a refused read of setting_11");
});

describe("the repaired service", () => {
  let run: Awaited<ReturnType<typeof harbour>>;
  const withRule = (id: string) => run.lines.filter((one) => one.includes(`, ${id}: `)).map((one) => one.split(" ")[0]);

  // Start the shared run in the first test, because temporary folders belong to a test.
  beforeEach(async () => {
    run ??= await harbour("name,depart,scrap,berths,visits", {});
  }, 480_000);

  test("passes, and has no open race or fault", () => {
    expect(run.code, run.output).toBe(0);
    expect(run.lines.filter((one) => /(at-once|races|errors|crash), open/.test(one))).toEqual([]);
  });

  test.for([
    "berths retry, passed: berths, then berths",
    "berths retry, passed: berths again, when its work had ended",
    "berths retry, passed: berths again, later than visits",
    "visits retry, passed: visits, then visits with a new key, then visits with a new key",
    "berths at-once, passed: berths with its duplicate before the write to berths",
    "berths at-once, passed: berths with two duplicates in turn before the read of berths",
    "berths at-once, passed: berths twice at once",
    "visits payload, passed: visits with the key of berths",
    "name races, passed: name and name with other values at once",
    "name races, passed: name and depart at once",
    "scrap races, passed: name and scrap for the same object at once",
    "scrap races, passed: depart with scrap for the same object before the read of afloat",
    "depart races, passed: scrap for the same object with depart before the write to boats",
    "berths races, passed: berths with berths with a new key before the write to berths",
    "berths races, one-look: a race with depart",
    "berths errors, passed: berths with a refused read of advisory locks",
    "berths errors, passed: berths with a refused commit of berths",
    "berths errors, passed: berths with its duplicate before a refused read of berths",
    "berths errors, passed: berths, then berths with a refused read of advisory locks",
    "berths errors, passed: berths, then berths with a refused second read of berths",
    "berths errors, passed: berths with a disconnect during its read of berths",
    "scrap errors, passed: scrap with a lost reply to its commit of scrap",
    "scrap errors, passed: scrap with a deadlock at its write to scrap",
    "berths crash, passed: berths with a kill after its commit of berths",
    "berths lease, passed: berths paused for 600 s before the read of berths, with its duplicate meanwhile",
    "berths expiry, passed: berths again, within a retention of 10 min (long after berths)",
  ])("has the candidate %s", (line) => {
    expect(run.lines).toContain(line);
  });

  test("only-inserts does not hold for an insert with a check", () => {
    expect(withRule("only-inserts")).toEqual(["visits"]);
  });

  test("only-duplicate does not hold for a request with a key or a value", () => {
    expect(withRule("only-duplicate")).toEqual(["depart", "scrap"]);
  });

  test("met-in-other-race holds only for the pair with two conflicts", () => {
    expect(withRule("met-in-other-race")).toEqual(["name"]);
  });

  test("a lost response is played, or else lost-response-as-repeat settles it", () => {
    expect(
      run.lines.filter((one) => /(passed|lost-response-as-repeat): \w+ with a lost response$/.test(one)),
    ).toHaveLength(5);
  });
});
