// @module-tag toxiproxy
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { zooTargets } from "../../api/targets.ts";
import { idemproof } from "../../dev/testing/command.ts";
import type { KillMatrix } from "../../report/kill-matrix.ts";

const zoo = await zooTargets();
/** One target each with a race, a lease, and a processor. CI runs all with `idemproof zoo --quick`. */
const SOME = ["check-then-act", "takeover-without-fencing", "release-on-timeout"];
let directory = "";

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-zoo-"));
});

afterAll(() => rm(directory, { recursive: true, force: true }));

/** All in one run, since every run of the zoo also runs the reference. */
let matrix: KillMatrix;

beforeAll(async () => {
  const { stdout, stderr } = await idemproof([
    "zoo",
    "--quick",
    "--json",
    "--target",
    SOME.join(","),
    "--report-dir",
    directory,
  ]);
  expect(stdout, stderr).not.toBe("");
  matrix = JSON.parse(stdout) as KillMatrix;
}, 900_000);

describe("the zoo", () => {
  test.each(SOME)("%s violates the invariants that it declares, and no others", (id) => {
    expect(matrix.targets.find((target) => target.id === id)).toMatchObject({
      caught: true,
      missed: [],
      undeclared: [],
    });
  });

  test("each target gets the repair that it declares", () => {
    expect(matrix.targets.map(({ wrongRepair }) => wrongRepair)).toEqual(SOME.map(() => undefined));
  });

  test("the reference is not accused", () => {
    expect(matrix.reference).toMatchObject({ accused: false, verdict: "pass", reasons: [] });
  });

  test("the zoo is not empty", () => {
    expect(zoo.length).toBeGreaterThanOrEqual(23);
  });

  test("with --seeds, a target runs that often, and only the seeds that missed it keep their reports", async () => {
    const options = ["--quick", "--seed", "7", "--seeds", "2", "--target", "no-fingerprint", "--report-dir", directory];
    const { code, stdout } = await idemproof(["zoo", ...options]);
    expect(stdout).toBe("✓ no-fingerprint  caught 2 of 2\n1 of 1 caught with every seed, from --seed 7 to 8\n");
    expect(code).toBe(0);
    expect(await readdir(join(directory, "no-fingerprint"))).toEqual([]);
  });
});
