/** Describes a trial in a question. `trial.words` itself cannot change, as it identifies the trial in histories. */

import { plainRequests } from "../../model/run/key-use.ts";
import type { RouteTrial } from "../../model/run/route-group.ts";

type Described = Pick<RouteTrial, "words" | "sent" | "fault">;

/** Starts a sentence, such as `when POST /a pauses before its write to b while a duplicate runs`. */
export function duringTrial(trial: Described, isRetried = false): string {
  const { words, fault } = trial;
  const start = `${fault?.member} with a`;
  const isOfFault = fault !== undefined && words.startsWith(start) && !words.includes(", then ");
  const clause = isOfFault ? `${fault.member} meets a${words.slice(start.length)}` : pauseIn(trial);
  if (clause === undefined) return plainRequests(`after ${words}${isRetried ? ", then a retry" : ""}`);
  return plainRequests(`when ${clause}${isRetried ? ", and the client retries" : ""}`);
}

/** Starts the sentence about the baseline with which the trial is compared. */
export function duringBaseline(trial: Described, clean: Described): string {
  if (clean.sent.length === 0) return "Without the request";
  if (trial.fault && clean.sent.length === 1) return "Without the fault";
  const isInTurn = pauseIn(trial) !== undefined && clean.sent.length > 1;
  return isInTurn ? "When the requests run in turn" : `After ${plainRequests(clean.words)}`;
}

function pauseIn({ words, sent }: Described): string | undefined {
  const names = [...new Set(sent)];
  const pauses = names.flatMap((first) =>
    ["its duplicate", ...names].flatMap((other) =>
      ["before", "right after"].map((moment) => ({ first, other, moment })),
    ),
  );
  for (const { first, other, moment } of pauses) {
    const [, point] = words.startsWith(first) ? words.split(`${first} with ${other} ${moment} the `) : [];
    if (point === undefined || point.includes(", then ")) continue;
    // A modified copy of a request is named `ORIGINAL with DIFFERENCES`.
    const isCopy = other.startsWith(`${first} with `);
    const subject = other === "its duplicate" ? "a duplicate" : isCopy ? "a different request to that route" : other;
    return `${first} pauses ${moment} its ${point} while ${subject} runs`;
  }
  return undefined;
}
