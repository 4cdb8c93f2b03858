/** Suggests fixes for defects that show when an unfinished idempotency key passes to another request. */
import { crossedIn } from "../../../model/run/key-use.ts";
import { isOwnTimeout } from "../../../model/run/trial-plan.ts";
import { isAt, isLasting, isWrite, note } from "../../../report/trace/timeline.ts";
import { hasSuccess } from "../../judge/right-ends.ts";
import { committedAt, quoted, type Repair, type Seen, type Statement } from "./seen.ts";

/** Names the repair of a trial in which another request sends an unfinished key, or the service times out. */
export function unfinishedKey(seen: Seen): Repair | undefined {
  if (isOwnTimeout(seen.trial.plan)) return freedByTimeout(seen);
  if (!crossedIn(seen.trial.kind, seen.trial.end)) return undefined;
  return lateCompletion(seen) ?? takeoverByOtherPayload(seen) ?? uncomparedKey(seen);
}

/** Detects a write to the key between the pause of a request and the arrival of its duplicate. */
function freedByTimeout({ statements, violation, history: { attempts } }: Seen): Repair | undefined {
  const isBeforeDuplicate = ({ step }: Statement): boolean =>
    (step.endedAt ?? Infinity) < (attempts[1]?.invokedAt ?? 0);
  const [, ...later] = statements.filter((one) => isLasting(one) && one.step.hasKey && isBeforeDuplicate(one));
  const release = later.at(-1);
  if (violation.harm !== "twice") return undefined;
  return {
    id: "survive-timeout",
    about: release?.step,
    title: "keep the key when a request times out",
    text: "A timeout ends the response, and not the handler. Free the key only when the handler has ended without an effect.",
    facts: ["After the timeout, a duplicate gets the key and does the work. The first handler then does it too."],
    notes: release ? [note(release.step, () => "this frees the key, although the handler goes on")] : [],
  };
}

/** Detects a request that writes to the record of its key after the other request has got a success with that key. */
function lateCompletion({ first, statements, violation, history: { attempts } }: Seen): Repair | undefined {
  const table = first.find((one) => isLasting(one) && one.step.hasKey)?.step.writes ?? [];
  const isOfKey = (one: Statement) => isLasting(one) && one.step.hasKey && isAt(one, table);
  const theirs = statements.findLast((one) => isOfKey(one) && one.makers.length === 1 && one.makers[0] === attempts[1]);
  const late = first.findLast((one) => isOfKey(one) && committedAt(one) > (theirs ? committedAt(theirs) : Infinity));
  if (late === undefined || violation.kind !== "foreign-response") return undefined;
  return {
    id: "fence-stalled-work",
    about: late.step,
    title: "store a response only under the claim of its own request",
    text: "Give each claim a token of its own, and add that token to the condition of this write. If it changes no row, another request has the key.",
    facts: [`Another request takes the key. The first one then commits ${quoted(late)}.`],
    notes: [note(late.step, () => "this overwrites the record of the other request")],
  };
}

function uncomparedKey({ statements, keyUse, wrong }: Seen): Repair | undefined {
  if (wrong.some(({ side }) => side === "extra")) return undefined;
  const [id, what] = keyUse?.by === "route" ? ["scope-by-endpoint", "route"] : ["compare-payloads", "payload"];
  return {
    id,
    about: statements.find(({ step }) => step.hasKey)?.step,
    title: `compare the ${what} of an unfinished key too`,
    text: `Store the ${what} with the claim. Compare it before each replay, also after a wait, a conflict, or a takeover.`,
    facts: ["A finished key tells the two requests apart, and an unfinished one does not."],
  };
}

/** Detects a request with a different payload that takes over the first request's unfinished idempotency key. */
export function takeoverByOtherPayload(seen: Seen): Repair | undefined {
  const { requests } = seen.group.facts;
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

/** Detects an idempotency key that stays locked forever when the retry that took it over fails too. */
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

/**
 * Finds the statement with which each retry takes over the idempotency key: its first write to the key's row that the
 * original request did not make.
 */
function takeoversIn({ first, statements, history }: Seen): readonly Statement[] {
  const claim = first.find((one) => isLasting(one) && one.step.hasKey);
  const isOfKey = (one: Statement) => isLasting(one) && one.step.hasKey && isAt(one, claim?.step.writes ?? []);
  const isNew = (one: Statement): boolean => first.every(({ step }) => step.text !== one.step.text);
  return history.attempts.slice(1).flatMap((request) => {
    const own = statements.filter(({ makers }) => makers.length === 1 && makers[0] === request);
    // Look only before the first business write. Later writes to the key complete or release it.
    const workAt = own.find((one) => isWrite(one) && !isAt(one, claim?.step.writes ?? []))?.step.at ?? Infinity;
    return own.find((one) => isOfKey(one) && isNew(one) && one.step.at < workAt) ?? [];
  });
}
