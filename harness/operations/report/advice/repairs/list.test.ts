import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../../../api/package.ts";
import { zooTargets } from "../../../../api/target/targets.ts";
import { killMatrix, type ZooResult, zooVerdict } from "../../../../report/matrix/kill-matrix.ts";
import { allRepairs } from "./list.ts";

const ids = allRepairs.map(({ id }) => id);

test("every target of the zoo declares a repair that exists, unless only a rule finds it", async () => {
  const zoo = (await zooTargets()).filter(({ declared }) => declared.join() !== "owner-rules-hold");
  expect(zoo.filter(({ repair = "" }) => !ids.includes(repair))).toEqual([]);
});

/** Repairs that only external applications need, so no file in this repository expects them. */
const REAL_CASES = {
  "claim-before-writing": "a payment service without transactions inserts its key after the payment",
  "keep-the-promise": "django-payments under the strict contract does not mark its replays",
  "provider-key-from-item": "an autopay run charges an invoice again after a crash",
  "read-unsent-events": "the relay of an outbox skips an event that commits after a later one",
  "redo-all-after-decline": "the retry of a refused payout makes the transfer, and its debit stays refunded",
  "resume-after-errors": "node-idempotency-core responds with 500 to every retry of an interrupted request",
  "say-done-when-done": 'a reply is "already sent" while its mail can still fail',
};

test("a target of the zoo, a generated defect, or a real case calls for every repair", async () => {
  const read = (path: string) => readFile(join(packageRoot, path), "utf8");
  const expected = await Promise.all(["harness/dev/shapes/score.ts", "targets/applications/expected.json"].map(read));
  const called = [...(await zooTargets()).map(({ repair }) => repair), ...expected.join().split(/[^\w-]+/)];
  expect(ids.filter((id) => !called.includes(id) && !(id in REAL_CASES))).toEqual([]);
  expect(ids).toEqual(expect.arrayContaining(Object.keys(REAL_CASES)));
});

test("the zoo fails if a caught target gets another repair than it declares, or none", () => {
  const reference: ZooResult = {
    id: "reference",
    declared: [],
    possible: [],
    violated: [],
    verdict: "pass",
    reasons: [],
  };
  const caught = { ...reference, declared: ["consumed-once"], violated: ["consumed-once"], repair: "atomic-claim" };
  const passes = (advised: string[]): boolean => zooVerdict(killMatrix([{ ...caught, advised }], reference));
  expect([["atomic-claim"], ["share-keys"], []].map(passes)).toEqual([true, false, false]);
});

test("each repair has an id of its own", () => {
  expect(new Set(ids).size).toBe(ids.length);
});
