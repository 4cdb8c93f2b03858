import { expect, test } from "vitest";
import type { Proposal } from "../proposal/proposal.ts";
import { untriedProposal } from "../proposal/propose.ts";
import { NOTHING_SEEN, summaryText } from "../summary.ts";
import { candidateOf } from "../templates/recorded-candidate.ts";
import { adviceFor, refusalIn, runnable } from "./runnable.ts";

const PLAIN = 'a plain deposits by caller at http://127.0.0.1:1 got 404 with {"error":"Wallet disabled"}';
const SETUP = "callers.caller.setup.token: POST /init got 500, expected a 2xx";
const EMPTY = "callers.caller.setup.user_id.value: found nothing at /0/id in the response, expected text or a number";

test.each([
  [`shop: ${PLAIN}\nits last lines`, PLAIN],
  [SETUP, SETUP],
  [EMPTY, EMPTY],
  ["shop: the retry of a plain deposits by caller got 500 with an empty body", undefined],
  ["it needed more requests than init had announced", undefined],
])("only a refused plain request or setup shows that no run can begin: %s", (judgement, refusal) => {
  expect(refusalIn({ judgement, requests: 1 })).toBe(refusal);
});

test("init offers no run of a file whose plain request is refused", () => {
  const summary = { ...NOTHING_SEEN, file: "target.yaml", operations: ["POST /deposits"], refusal: PLAIN };
  expect(summaryText(summary, {}, true)).toBe("wrote target.yaml, which does not run yet");
});

test("a server error is not blamed on a missing request", () => {
  expect(adviceFor(PLAIN)).toContain("`setup`");
  expect(adviceFor(PLAIN.replace("404", "504"))).not.toContain("`setup`");
});

function candidate(path: string) {
  const sample = { method: "POST", path, headers: {}, body: "{}" };
  return candidateOf(sample, sample, null);
}

const BOTH = { ...untriedProposal([candidate("/deposits"), candidate("/fees")]), findings: ["POST /deposits: a 500"] };

async function refusingDeposits({ operations }: Proposal) {
  return { requests: 3, judgement: operations.some(({ name }) => name === "deposits") ? PLAIN : "it was stopped" };
}

test("an operation that a fresh service refuses becomes a comment, and the others run again", async () => {
  const { drafted, ran } = await runnable(BOTH, [], refusingDeposits);
  expect(drafted).toMatchObject({
    operations: [{ name: "fees" }],
    leftOut: [{ line: "POST /deposits" }],
    findings: [],
  });
  expect(ran).toEqual({ requests: 6, judgement: "it was stopped" });
});

test("the only operation stays, and so does one that the user has named", async () => {
  const alone = untriedProposal([candidate("/deposits")]);
  expect((await runnable(alone, [], refusingDeposits)).drafted).toBe(alone);
  expect((await runnable(BOTH, ["POST /deposits"], refusingDeposits)).drafted).toBe(BOTH);
});
