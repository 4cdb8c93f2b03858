/** Regression tests for mutants that once got a wrong verdict. Each covers one rule. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { MAIN } from "../testing/command.ts";
import { mutantOf } from "./mutant.ts";
import { plainHarmOf } from "./plain/plain-check.ts";
import { readService } from "./service.ts";
import { runAsUser } from "./user-run.ts";

const root = mkdtempSync(join(tmpdir(), "idemproof-test-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

/** These mutants also fail in races, which come first. A run stops at its first failure, so it must skip them. */
const FAIL_IN_RACES = ["condition-d8f6", "condition-93c2"];

test.for([
  ["job", "condition-4fe0", "when its job pauses until a lease expires"],
  ["lease", "condition-fa46", "when it pauses until a lease expires"],
  ["lease", "key-da02", "a request with a new key got the response of an earlier one"],
  ["keys-go", "condition-d8f6", "a retry got the result of a request with another key"],
  ["stripe", "condition-4b97", "a retry got the result of another user"],
  ["wallet", "condition-c875", "the key was used for another object"],
  ["wallet", "swap-aa0e", "but its retry got the refusal 402"],
  // A trial that lets a lease expire shows this defect too. The measured speed of the trials decides which runs first.
  ["job", "condition-4e30", "its finished job ran again|accounts.balance changed"],
  ["job", "condition-93c2", "was refused as if its key were used"],
  ["keys-go", "key-51cf", "was refused as if its key were used"],
  ["wallet", "key-0469", "two different calls with one key"],
  ["stripe", "key-5288", "only for the first of two users"],
] as const)("the mutant %s/%s fails", { tags: ["go", "python"], timeout: 400_000 }, async ([service, id, words]) => {
  const except = FAIL_IN_RACES.includes(id) ? "race" : undefined;
  const judgement = await runAsUser(mutantOf(readService(service), id), { root, main: MAIN, seed: 1, except });
  expect(judgement).toEqual({ verdict: "fail", line: expect.stringMatching(words) });
});

test("a version column does not make a third deposit look like a second payment", { timeout: 400_000 }, async () => {
  const mutant = mutantOf(readService("wallet"), "none+version");
  const judgement = await runAsUser(mutant, { root, main: MAIN, seed: 1, except: "race" });
  expect(judgement).toMatchObject({ verdict: "pass" });
});

test("the plain script sees the harm of a missing constraint, and none in the correct service", async () => {
  const outbox = readService("outbox");
  expect(await plainHarmOf(mutantOf(outbox, "unique-f7cd"), root)).toContain("after four copies at once");
  expect(await plainHarmOf(mutantOf(outbox, "none"), root)).toBeUndefined();
});
