// @module-tag toxiproxy
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { zooTargets } from "../../api/target/targets.ts";
import { idemproof } from "../../dev/testing/command.ts";

const zoo = await zooTargets();
let directory = "";

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-zoo-"));
});

afterAll(() => rm(directory, { recursive: true, force: true }));

describe("the zoo", () => {
  test("the zoo is not empty", () => {
    expect(zoo.length).toBeGreaterThanOrEqual(23);
  });

  test("a target whose server is missing is named as not run, and the zoo does not pass", async () => {
    const args = ["zoo", "--quick", "--seeds", "1", "--target", "cache-decides", "--report-dir", directory];
    const { code, stdout } = await idemproof(args, { env: { PATH: directory, IDEMPROOF_REDIS_URL: "" } });
    expect(stdout).toContain("? cache-decides  not run: the service needs Redis");
    expect(code).toBe(3);
  });

  test("with --seeds, a target runs that often, and only the seeds that missed it keep their reports", async () => {
    const options = ["--quick", "--seed", "7", "--seeds", "2", "--target", "no-fingerprint", "--report-dir", directory];
    const { code, stdout } = await idemproof(["zoo", ...options]);
    expect(stdout).toBe("✓ no-fingerprint  caught 2 of 2\n1 of 1 caught with every seed, from --seed 7 to 8\n");
    expect(code).toBe(0);
    expect(await readdir(join(directory, "no-fingerprint"))).toEqual([]);
  });
});
