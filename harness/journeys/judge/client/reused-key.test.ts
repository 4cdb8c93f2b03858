import { expect, test } from "vitest";
import { group, KEYED, played, row } from "../../../dev/testing/trial-sketch.ts";
import type { RouteTrial } from "../../../model/run/route-group.ts";
import { identityQuestions } from "../identity-questions.ts";
import { trialResults } from "../trial-results.ts";

const OTHER = "A with another topic";

function answered(kind: RouteTrial["kind"], sent: readonly string[], wordings: readonly string[]): RouteTrial {
  const responses = sent.map((member, at) => ({ member, status: 200, reading: "success", wording: wordings[at] }));
  return played("", [row("notes")], { kind, sent }, { responses, expects: [["A"]], isSecondPlay: true });
}

test.each([
  ["mismatch", "open", "undecided"],
  ["mismatch", "refused", "pass"],
  ["mismatch", "runs", "fail"],
  ["mismatch", undefined, "fail"],
  ["replay", "open", "fail"],
  ["replay", "refused", "fail"],
  ["first", "open", "fail"],
  ["echo", "open", "fail"],
] as const)("the 200 %s under a used key, with the setting %s, gives %s", (wording, differentRequest, state) => {
  const requests = { [OTHER]: { route: "A", otherField: "topic" } };
  const route = group({}, { ...KEYED, requests, ...(differentRequest && { differentRequest }) }, [
    answered("clean", ["A"], ["first"]),
    answered("clean", ["A", "A"], ["first", "replay"]),
    answered("clean", [OTHER], ["echo"]),
    answered("clean", ["A", OTHER], ["first", wording]),
    answered("clean", ["A", "A with an invalid topic"], ["first", wording]),
    answered("variation", ["A", OTHER], ["first", wording]),
  ]);
  expect(trialResults(route).map(([, result]) => result.state)).toEqual([state]);
  expect(identityQuestions([route])).toHaveLength(Number(state === "undecided"));
});
