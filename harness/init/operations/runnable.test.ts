import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { setupFailure } from "../../operations/run/sending/caller-request.ts";
import type { Proposal } from "../proposal/proposal.ts";
import { untriedProposal } from "../proposal/propose.ts";
import { NOTHING_SEEN, summaryText } from "../summary.ts";
import { candidateOf } from "../templates/recorded-candidate.ts";
import { adviceFor, refusalIn, runnable } from "./runnable.ts";

const plain = (status: number) =>
  new Failure("not-ready", "refused", { refusal: { status, shown: `${status}`, endpoint: "deposits" } });
const PLAIN = plain(404);
const STOPPED = new Failure("not-ready", "it was stopped");

test("only a refused plain request or setup shows that no run can begin", () => {
  const setup = setupFailure(STOPPED, "cannot log in") as Failure;
  const refusals = [PLAIN, setup, plain(0), STOPPED].map((judgement) => refusalIn({ judgement, requests: 1 }));
  expect(refusals).toEqual([PLAIN, setup, undefined, undefined]);
});

test("init offers no run of a file whose plain request is refused", () => {
  const summary = { ...NOTHING_SEEN, file: "target.yaml", operations: ["POST /deposits"], refusal: "refused" };
  expect(summaryText(summary, {}, true)).toBe("wrote target.yaml, which does not run yet");
});

test("a server error is not blamed on a missing request", () => {
  expect(adviceFor(PLAIN)).toContain("`setup`");
  expect(adviceFor(plain(504))).not.toContain("`setup`");
});

function candidate(path: string) {
  const sample = { method: "POST", path, headers: {}, body: "{}" };
  return candidateOf(sample, sample, null);
}

const BOTH = {
  ...untriedProposal([candidate("/deposits"), candidate("/fees")]),
  findings: [{ line: "POST /deposits", text: "a 500" }],
};

async function refusingDeposits({ operations }: Proposal) {
  return { requests: 3, judgement: operations.some(({ name }) => name === "deposits") ? PLAIN : STOPPED };
}

test("an operation that a fresh service refuses becomes a comment, and the others run again", async () => {
  const { drafted, ran } = await runnable(BOTH, [], refusingDeposits);
  expect(drafted).toMatchObject({
    operations: [{ name: "fees" }],
    leftOut: [{ line: "POST /deposits" }],
    findings: [],
  });
  expect(ran).toEqual({ requests: 6, judgement: STOPPED });
});

test("the only operation stays, and so does one that the user has named", async () => {
  const alone = untriedProposal([candidate("/deposits")]);
  expect((await runnable(alone, [], refusingDeposits)).drafted).toBe(alone);
  expect((await runnable(BOTH, ["POST /deposits"], refusingDeposits)).drafted).toBe(BOTH);
});
