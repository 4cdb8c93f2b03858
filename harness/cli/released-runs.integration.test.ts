/** Runs that start from the reports and open failures of earlier releases. */
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { FIXTURES, unpacked } from "../dev/testing/released-files.ts";

const KEPT = join(FIXTURES, "9567da2");

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-second-release-"));
  await symlink(join(PROJECT, "targets"), join(directory, "targets"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test("`again` replays a failure that 9567da2 kept", async () => {
  await cp(join(KEPT, "failures"), join(directory, ".idemproof", "failures"), { recursive: true });
  const { code, stdout, stderr } = await idemproof(["again"], { directory });
  expect(stdout, stderr).toContain("failed again in 1 of 1");
  expect(code).toBe(1);
});

test("`again` repeats an interleaving from a report of 9567da2", async () => {
  const args = [join(KEPT, "interleavings", "report.json"), "at-most-one-effect.1", "--times", "1"];
  const { stdout, stderr } = await idemproof(["again", ...args], { directory });
  expect(stdout, stderr).toContain("failed again in 1 of 1");
});

test.each([
  ["known", "no-fingerprint", "other-payload-after-completion"],
  ["interleavings", "check-then-act", "orders-of-equal-requests"],
])("`--known` still matches the report of 9567da2 in %s", async (folder, target, scenario) => {
  const args = ["--quick", "--seed", "7", "--only", scenario, "--known", join(KEPT, folder, "report.json")];
  const { code, stdout, stderr } = await idemproof(["run", target, ...args], { directory });
  expect(stdout, stderr).toContain("no new failure, 1 known failure;");
  expect(code).toBe(0);
});

test("`again` says that a failure of the first release needs a new run", async () => {
  const report = join(FIXTURES, "format-1", "fail", "report.json");
  const { code, stderr } = await idemproof(["again", report, "at-most-one-effect.1"]);
  expect([code, stderr]).toEqual([2, expect.stringMatching(/This failure needs a new run:\n.* run /)]);
});

test.each(["e88784bf", "e3d817d5"])(
  "`again` replays the races of %s with made-up rivals, and sees their repair",
  async (release) => {
    const project = await rivalsProject(release);
    const broken = await idemproof(["again"], { directory: project });
    expect(broken.stdout, broken.stderr).toContain("3 failed again");
    expect(broken.code).toBe(1);

    const server = join(project, "server.mjs");
    await writeFile(server, (await readFile(server, "utf8")).replace('LOCK = ""', 'LOCK = "for update"'));
    const repaired = await idemproof(["again"], { directory: project });
    expect(repaired.stdout, repaired.stderr).toContain("3 fixed");
    expect(repaired.code).toBe(0);
  },
);

test("the known races of e88784bf with made-up rivals are neither new nor fixed", async () => {
  const args = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "race", "--json"];
  const { code, stdout, stderr } = await idemproof(args, { directory: await rivalsProject("e88784bf") });
  const { known, routes } = JSON.parse(stdout);
  expect(known, stderr).toMatchObject({ result: "pass", new: [], fixed: [] });
  expect(known.untested ?? []).not.toContainEqual(
    expect.objectContaining({ cells: expect.arrayContaining(["races"]) }),
  );
  // That release listed the race of two routes under both. It is now played once.
  expect(routes.filter(({ result }: { result: string }) => result !== "fail")).toMatchObject([
    { route: "POST /orders/:id/cancel", reason: "it has a part in the failure of POST /orders/:id/ship" },
  ]);
  expect(code).toBe(0);
});

test.each(["7ec009f5", "e3d817d5"])("the known races of %s are neither new nor fixed", async (release) => {
  const args = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "race", "--json"];
  const { code, stdout, stderr } = await idemproof(args, { directory: await projectOf(release, "rivals") });
  expect(JSON.parse(stdout).known, stderr).toMatchObject({ result: "pass", new: [], fixed: [] });
  expect(code).toBe(0);
});

test.each([
  ["pass their service", "order.refunded + amount >", /^PASS /m],
  ["fail a weakened guard", "amount >", /^✗ POST .orders.:id.refund.*^FAIL /ms],
])("the saved states of 7ec009f5 %s", async (_, guard, expected) => {
  const project = await projectOf("7ec009f5", "states");
  const server = join(project, "server.mjs");
  await writeFile(server, (await readFile(server, "utf8")).replace("order.refunded + amount >", guard));
  const args = ["run", "target.yaml", "--quick", "--seed", "7", "--only", "same-fact"];
  const { stdout, stderr } = await idemproof(args, { directory: project });
  expect(stdout, stderr).toMatch(expected);
});

async function projectOf(release: string, folder: string): Promise<string> {
  const project = await mkdtemp(join(directory, `${folder}-`));
  await cp(join(FIXTURES, release, folder), project, { recursive: true });
  await symlink(join(PROJECT, "node_modules"), join(project, "node_modules"));
  return project;
}

/** Its failures have a rival "with a new key", one "as the user of" another request, and one "for the same object". */
async function rivalsProject(release: string): Promise<string> {
  const kept = join(FIXTURES, release, "rivals");
  const project = await projectOf(release, "rivals");
  const failures = join(project, ".idemproof", "failures", "rivals");
  await cp(join(kept, "open.json"), join(failures, "open.json"));
  const [{ run }] = JSON.parse(await readFile(join(kept, "open.json"), "utf8"));
  for (const name of ["report.json", "history.ndjson"]) await cp(await unpacked(kept, name), join(failures, run, name));
  return project;
}
