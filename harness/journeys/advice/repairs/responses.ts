/** Suggests fixes for responses that mislead the client. */
import {
  isAt,
  isCall,
  isLasting,
  isRemoval,
  isSameActor,
  isWrite,
  note,
  rowsOf,
} from "../../../report/trace/timeline.ts";
import { keyStatementsOf } from "./key-layer.ts";
import { quoted, type Repair, type Seen, type Statement } from "./seen.ts";

/** Detects a refusal that is stored in place of the response of finished work. */
export function storedRefusal(seen: Seen): Repair | undefined {
  const write = keyStatementsOf(seen).find((one) => isOfRefused(one) && isLasting(one) && !isRemoval(one));
  if (seen.violation.kind !== "refused-after-success" || write === undefined) return undefined;
  return {
    id: "refusal-keeps-record",
    about: write.step,
    title: "do not store the refusal of a duplicate or of another payload",
    text: "Return such a refusal before this write. Only the request that has claimed the key may store a response.",
    facts: [`A refused request commits ${quoted(write)}, and a retry of the accepted request is refused.`],
    notes: [note(write.step, () => "this stores the refusal under the key of the accepted request")],
  };
}

/** Detects a final refusal after a call whose response never came, although the provider has executed it. */
export function unknownAsDecline({ trial: { fault, end }, violation, deeds }: Seen): Repair | undefined {
  const call = deeds.filter(isCall).find((one) => isLasting(one) && isAt(one, [fault?.place ?? ""]));
  const isRefused = end.responses[0]?.reading === "refusal" && /refused/.test(violation.kind);
  const isUnknown = fault?.form === "timeout" || fault?.id === "reply-lost";
  if (!isUnknown || !isRefused || call === undefined) return undefined;
  const retry = call.step.key ? "repeat the call with the same provider key" : "ask the provider about the first call";
  return {
    id: "keep-unknown-result-open",
    about: call.step,
    title: "treat a call without a response as unknown, and not as declined",
    text: `After a timeout or a lost connection, store no final response, and respond with 503. Let the retry ${retry}.`,
    facts: [`${fault?.place} took effect, and the client got a final refusal.`],
  };
}

/** Detects a request that goes on with its own new id, although an earlier attempt has stored the row. */
export function unstoredId({ violation, wrong, statements, group }: Seen): Repair | undefined {
  const tables = [
    ...wrong.flatMap((one) => (one.side === "other" && one.refersTo) || []),
    ...(violation.kind === "response-without-its-effect" ? group.facts.results : []).flatMap(({ idIn }) => idIn ?? []),
  ];
  const stored = statements.find((one) => isLasting(one) && isAt(one, tables));
  const meetsRow = (one: Statement): boolean =>
    isAt(one, tables) ||
    (Boolean(rowsOf(one.step)) && one.step.reads.some((table) => stored?.step.writes.includes(table)));
  const later =
    stored && statements.find((one) => one.step.at > stored.step.at && !isSameActor(one, stored) && meetsRow(one));
  if (!stored || !later) return undefined;
  return {
    id: "use-stored-id",
    about: later.step,
    title: "go on with the id of the stored row",
    text: `If the row in ${stored.step.writes[0]} exists, use its id for each later write and for the response. Drop the id that this attempt has generated.`,
    facts: [`One attempt commits ${quoted(stored)}. Another one meets that row, and still uses another id.`],
  };
}

/** Detects a duplicate that fails to take a lock, and then releases it. */
export function unlockedByLoser({ statements, violation }: Seen): Repair | undefined {
  const hasLost = (release: Statement): boolean => {
    const isBefore = (one: Statement) => isSameActor(one, release) && one.step.at < release.step.at;
    const tries = statements.filter((one) => isBefore(one) && isWrite(one) && isAt(one, release.step.writes));
    return tries.length > 0 && !tries.some(isLasting);
  };
  const release = statements.find((one) => isRemoval(one) && isLasting(one) && isOfRefused(one) && hasLost(one));
  if (release === undefined || violation.harm !== "twice") return undefined;
  return {
    id: "release-own-claim",
    about: release.step,
    title: "release a lock only if this request holds it",
    text: "Skip the release if the request did not get the lock. Delete the lock only on the condition that it has the token of this request.",
    facts: [`A duplicate fails to take the lock, and still commits ${quoted(release)}.`],
    notes: [note(release.step, () => "this releases the lock of the request that is still running")],
  };
}

/** Detects a retry that finds its key, and gets a wrong status or an empty body from it. */
export function misleadingReplay(seen: Seen): Repair | undefined {
  const { kind } = seen.violation;
  const lookup = keyStatementsOf(seen).findLast(
    ({ step }) => step.kind === "read" && !step.hasFailed && rowsOf(step) !== 0,
  );
  if (lookup === undefined || (kind !== "other-status" && kind !== "other-body")) return undefined;
  return {
    id: "replay-first-response",
    about: lookup.step,
    title: kind === "other-status" ? "replay a refusal with its own status" : "replay only a complete response",
    text:
      kind === "other-status"
        ? "A known key does not prove a success. Send the status of the first response with its body."
        : "If the key has no stored body yet, respond with 409. If its work is done, build the response from the stored object.",
    facts: [`A retry finds the key with ${quoted(lookup)}, and gets another response than the first request.`],
  };
}

/** Detects a plain retry that writes nothing, and responds with another value than the first request did. */
export function regeneratedResult({ violation, trial, wrong }: Seen): Repair | undefined {
  if (violation.kind !== "several-results" || trial.end.identity?.family !== "repeat" || wrong.length > 0)
    return undefined;
  return {
    id: "use-stored-id",
    about: undefined,
    title: "build the response of a retry from the stored row",
    text: "If the key is known, read each value of the response from what the first request has stored. Drop the values that this attempt has generated.",
    facts: ["The stored data is right, and the retry still gets another result."],
  };
}

function isOfRefused({ makers }: Statement): boolean {
  return makers.some(({ outcome }) => outcome.kind === "responded" && outcome.status >= 400 && outcome.status < 500);
}
