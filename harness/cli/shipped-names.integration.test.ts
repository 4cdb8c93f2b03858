import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";

let directory = "";
/** An unknown scenario ends the command after it has read the target. */
const TARGET_ONLY = ["--only", "nothing"];

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-names-"));
  await mkdir(join(directory, "no-fingerprint"));
});

afterAll(() => rm(directory, { recursive: true, force: true }));

test("a name that `list targets` prints works from any folder", async () => {
  const { stderr } = await idemproof(["run", "check-then-act", ...TARGET_ONLY], { directory });
  expect(stderr).toContain("--only: found nothing, expected the id of a scenario");
});

test("an existing path wins over the name of a target", async () => {
  const { stderr } = await idemproof(["run", "no-fingerprint", ...TARGET_ONLY], { directory });
  expect(stderr).toContain("no-fingerprint/target.yaml: the target file cannot be read");
});

test("a misspelt name gets a suggestion", async () => {
  const { code, stderr } = await idemproof(["run", "check-then-at", ...TARGET_ONLY], { directory });
  expect(stderr).toContain("did you mean check-then-act?");
  expect(code).toBe(2);
});
