/**
 * A service may refuse a reused idempotency key with the status 200 and a body such as `{"status":"mismatch"}`. Such a
 * response differs from a true replay. Only the service's developers know whether their clients read it as a refusal,
 * so the report asks them.
 */

import { answerLine } from "../../../model/run/answer-line.ts";
import type { Question } from "../../../model/run/footprint.ts";
import { keyUseIn, plainRequests } from "../../../model/run/key-use.ts";
import type { ReadResponse } from "../../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";

/**
 * Whether a success response to a request with a reused idempotency key may really be a refusal. That is so if its body
 * differs from the route's usual responses, both to first requests and to their repeats.
 */
export function mayRefuseInside(group: RouteGroup, trial: RouteTrial): boolean {
  const [{ differentRequest }, last] = [group.facts, trial.end.responses.at(-1)];
  const isOfOwnUser = (keyUseIn(group, trial)?.by ?? "user") !== "user";
  if (differentRequest === "runs" || !isOfOwnUser || last?.wording === undefined || last.isEmpty) return false;
  return usualResponses(group, trial, last).every(({ wording }) => wording !== last.wording);
}

export function reusedKeyQuestion({ facts }: RouteGroup, { words, end }: RouteTrial): Question {
  return {
    name: `the response of ${facts.route} to a used key`,
    harms: ["lost"],
    message: `after ${plainRequests(words)}, the last request does nothing, and gets a ${end.responses.at(-1)?.status} that differs from a replay. How does a client read that response?`,
    choices: [
      {
        when: "if a client takes it for a success, to fail the run",
        line: answerLine(facts, "differentRequest", "runs"),
      },
      { when: "if it says that the key is used", line: answerLine(facts, "differentRequest", "refused") },
    ],
  };
}

function usualResponses(group: RouteGroup, trial: RouteTrial, last: ReadResponse): readonly ReadResponse[] {
  const { responses, earlier = [], repeat = [], otherRepeats = [] } = trial.end;
  const own = [responses, earlier, repeat, otherRepeats].flat().filter(({ member }) => member !== last.member);
  // Collect the usual responses only from baselines that send the route's own request or the trial's other requests. A
  // baseline with any further request may reuse a key too, and its refusal would then count as a usual response.
  const owners = [group.name, ...own.map(({ member }) => member)];
  const baselines = group.trials.filter(({ kind }) => kind === "clean");
  // Also count as usual the response that the trial's last request gets with an unused key. Some services echo the new
  // payload when they replay a response, and such a replay resembles no other usual response.
  const withUnusedKey = baselines.filter(
    ({ sent, story }) => responses.length > 1 && story === trial.story && sent[0] === last.member,
  );
  return [
    ...own,
    ...baselines.flatMap(({ sent, end }) => (sent.every((member) => owners.includes(member)) ? end.responses : [])),
    ...withUnusedKey.flatMap(({ end }) => end.responses.slice(0, 1)),
  ];
}
