/** Repairs for takeovers that go wrong only in a sequence of `fuzz`. */
import { isAt, isLasting, isWrite, note } from "../../../report/trace/timeline.ts";
import { hasSuccess } from "../../judge/right-ends.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";

/** Another payload continues the work that the first request has begun. */
export function takeoverByOtherPayload(seen: Seen): Repair | undefined {
  const { requests = {} } = seen.group.facts;
  const takeover = takeoversIn(seen).find(({ makers }) =>
    makers.some(({ attempt }) => requests[attempt.endpoint]?.otherField),
  );
  return (
    takeover && {
      id: "compare-before-takeover",
      about: takeover.step,
      title: "let only the same payload take over an unfinished key",
      text: "The first request may have done a part of its work. Compare the fingerprint before a takeover, and refuse another payload.",
      facts: [`A request with another payload commits ${quoted(takeover)}.`],
      notes: [note(takeover.step, () => "another payload takes the key over")],
    }
  );
}

/** A request has taken the key over and failed too. No later one can do the same. */
export function lastTakeover(seen: Seen): Repair | undefined {
  const { trial, last } = seen;
  const takeovers = takeoversIn(seen);
  const takeover = takeovers.at(-1);
  const isStuck = !hasSuccess(trial) && trial.end.agedMs !== undefined && !takeovers.some((one) => last.includes(one));
  if (takeover === undefined || !isStuck) return undefined;
  return {
    id: "expire-claims",
    about: takeover.step,
    title: "let the claim of a takeover expire too",
    text: "A request that recovers a key can fail as the first one did. Give each takeover a new lease, and allow another takeover when that has ended.",
    facts: [`A retry commits ${quoted(takeover)}, and does not finish. No later retry gets the key.`],
    notes: [note(takeover.step, () => "after this, no other request takes the key over")],
  };
}

/** For each later request: its first write to the record of the key that the first request has not sent. */
function takeoversIn({ first, statements, history }: Seen): readonly Statement[] {
  const claim = first.find((one) => isLasting(one) && one.step.hasKey);
  const isOfKey = (one: Statement) => isLasting(one) && one.step.hasKey && isAt(one, claim?.step.writes ?? []);
  const isNew = (one: Statement): boolean => first.every(({ step }) => step.text !== one.step.text);
  return history.attempts.slice(1).flatMap((request) => {
    const own = statements.filter(({ makers }) => makers.length === 1 && makers[0] === request);
    // What follows a write of the work is a completion or an error path.
    const workAt = own.find((one) => isWrite(one) && !isAt(one, claim?.step.writes ?? []))?.step.at ?? Infinity;
    return own.find((one) => isOfKey(one) && isNew(one) && one.step.at < workAt) ?? [];
  });
}
