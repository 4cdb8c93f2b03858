import { expect, test } from "vitest";
import type { ControlResult } from "../../model/run/proof.ts";
import { type Joining, joined } from "./joined-judgement.ts";

const row = (name: string, second: ControlResult, missing: ControlResult) => ({
  operation: "pay",
  name,
  second,
  missing,
});
const question = { name: "fees", harms: ["lost"], message: "", choices: [] } as const;
const SHARDS: Joining = {
  histories: [],
  scenarios: [],
  reasons: [],
  hasFailed: false,
  proofs: [
    { proof: [row("orders", "untried", "fails"), row("fees", "fails", "passes")], unproved: [question] },
    { proof: [row("orders", "fails", "asks"), row("fees", "fails", "passes")], unproved: [question] },
    { proof: [row("fees", "fails", "fails"), row("mails", "untried", "untried")], unproved: [] },
  ],
};

test("each place has the worst result of the shards that tried it, and its question once", () => {
  expect(joined(SHARDS)).toMatchObject({
    proof: [row("orders", "fails", "asks"), row("fees", "fails", "passes"), row("mails", "untried", "untried")],
    unproved: [question],
  });
});

test("a failure of one shard leaves no proof", () => {
  expect(joined({ ...SHARDS, hasFailed: true }).proof).toBeUndefined();
});
