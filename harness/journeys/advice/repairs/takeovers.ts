/**
 * Suggests fixes for defects in taking over an abandoned idempotency key,
 * which only the fuzzer's multi-step sequences reveal.
 */
import { isAt, isLasting, isWrite, note } from "../../../report/trace/timeline.ts";
import { hasSuccess } from "../../judge/right-ends.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";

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
