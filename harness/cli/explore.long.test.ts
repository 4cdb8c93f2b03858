import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import type { Report } from "../report/report.ts";

let directory: string;
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-explore-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test("explore finds a race in an early interleaving, repeats it, and replay runs exactly that one", async () => {
  const folder = join(directory, "race");
  const explored = await idemproof([
    "explore",
    "targets/zoo/check-then-act",
    // The large budget lets a busy machine finish repeating the interleaving.
    "--budget",
    "90s",
    "--report-dir",
    folder,
  ]);
  expect(explored.code, explored.stderr).toBe(1);
  expect(explored.stdout).toMatch(/interleaving \d+ .*failed 10 of 10 times/);
  expect(explored.stdout).toContain("insert into ledger");
  const report = JSON.parse(await readFile(join(folder, "report.json"), "utf8")) as Report;
  const [cause] = report.causes ?? [];
  const violation = report.invariants.flatMap(({ violations }) => violations).find(({ id }) => id === cause?.violation);
  expect(violation).toMatchObject({ invariant: "at-most-one-effect", order: { again: { times: 10, failed: 10 } } });

  const replayed = await idemproof([
    "again",
    join(folder, "report.json"),
    violation?.id ?? "",
    ...["--times", "3", "--report-dir", join(directory, "replay")],
  ]);
  expect(replayed.stderr).toContain("each repeat runs the same interleaving");
  expect(replayed.stdout).toContain("failed again in 3 of 3");
}, 200_000);

test("explore passes a correct service, and says what is left when its time is over", async () => {
  const args = ["explore", "targets/claims/insert-and-catch", "--report-dir", join(directory, "right")];
  const { code, stdout, stderr } = await idemproof(args);
  expect(code, `${stderr}${stdout}`).toBe(0);
  expect(stdout).toMatch(
    /create-order, a fresh key: (all interleavings with at most \d+ switch(es)?; \d+ left|\d+ of \d+ interleavings)/,
  );
});

test("a service that Idemproof did not start has no interleaving to run, which says why", async () => {
  const args = ["explore", "targets/reference/compose.yaml", "--report-dir", join(directory, "urls")];
  const { code, stdout, stderr } = await idemproof(args);
  expect({ code, stdout }).toEqual({ code: 3, stdout: "" });
  expect(stderr).toContain("Add `start` to the target file");
});

test("a target with one replica is refused before it is started", async () => {
  const path = join(directory, "alone.yaml");
  const file = {
    name: "alone",
    start: { command: "exit 1", env: { PORT: "${port}", DATABASE_URL: "${postgres}" }, replicas: 1, ready: "GET /" },
    operations: { order: { request: { method: "POST", path: "/", body: { id: "${operation}" } }, success: [201] } },
    contract: { extends: "ietf-07" },
  };
  await writeFile(path, JSON.stringify(file));
  const { code, stderr } = await idemproof(["explore", path, "--report-dir", join(directory, "alone")]);
  expect(code, stderr).toBe(3);
  expect(stderr).toContain("Set `start.replicas: 2`");
});

test("a history that ends before the minimum of interleavings is inconclusive, and says why", async () => {
  const history = await readFile(join(directory, "right", "history.ndjson"), "utf8");
  const path = join(directory, "below.ndjson");
  await writeFile(path, history.replace('"type":"explored",', '$&"belowFloor":"they need about --budget 90s",'));
  const { code, stdout } = await idemproof(["check", path]);
  expect(code, stdout).toBe(3);
  expect(stdout).toContain("--budget 90s");
});
